// Why a machine of the cloud does not go on, and what to do.
import type { Machine } from "../../../api/generated/admin_pb";
import { type Both, said } from "../../../language/words";

type Fault = readonly [what: Both<string>, step: Both<string>];

const RETRIED: Both<string> = ["Retrying; retire the machine to give up", "会自动重试；如不再需要，可将其下线"];
/** Of a machine that is given up already. */
const RETRIED_ALONE: Both<string> = ["Retrying", "会自动重试"];
const CHECK: Both<string> = ["`hearth cloud check` says what to correct", "`hearth cloud check` 会指出需要更正之处"];

export const FAULTS: Readonly<Record<string, Fault>> = {
  "cloud-settings": [["A setting of the cloud is wrong", "云平台的配置有误"], CHECK],
  "cloud-login": [
    ["The cloud refuses the login", "云平台拒绝登录"],
    [
      "Make a new application credential, and put it into cloud.clouds_file on every node",
      "创建新的应用凭据，并写入每个节点的 cloud.clouds_file",
    ],
  ],
  "cloud-away": [["The cloud is unreachable", "云平台没有响应"], CHECK],
  "cloud-quota": [
    ["The cloud's quota is used up", "云平台配额已用完"],
    [
      "Ask the cloud's administrators for a larger quota, or retire the machine",
      "请云平台管理员提高配额，或将该云主机下线",
    ],
  ],
  "cloud-refused": [["The cloud refuses it", "云平台拒绝了请求"], RETRIED],
  "cloud-step": [["A step failed", "操作未完成"], RETRIED],
  "cloud-stuck": [["The cloud did not finish its server in time", "云平台未能按时建好主机"], RETRIED],
  "cloud-server-failed": [["The cloud could not build its server", "云平台未能建成主机"], RETRIED],
  "cloud-no-room": [
    ["The cloud has no room for its server", "云平台没有足够的资源"],
    ["Choose a smaller flavor in cloud.flavor; the launch is retried", "在 cloud.flavor 中选择更小的规格；会自动重试"],
  ],
  "cloud-server-missing": [
    ["The cloud does not show its server", "云平台查不到该主机"],
    [
      "Ask the cloud's administrators about the server; if it is gone for good, remove the node",
      "请联系云平台管理员检查该主机；如确已删除，请移除节点",
    ],
  ],
  "cloud-server-untagged": [
    ["Its server lacks the cluster's tag", "主机缺少本集群的标签"],
    ["Give the server the tag hearth-CLUSTER_ID again", "请为主机重新添加标签 hearth-CLUSTER_ID"],
  ],
  "cloud-server-kept": [
    ["Its server may have readings of an unknown node", "主机上可能存有未知节点的读数"],
    [
      "Retire the machine, which leaves the server to you; or delete the server to get a new one",
      "可将其下线，主机会保留；或手动删除主机，系统将自动新建",
    ],
  ],
  "cloud-slow": [
    ["The cloud is slow to stop or delete its server", "云平台迟迟未能关闭或删除主机"],
    ["Ask the cloud's administrators about the server", "请联系云平台管理员检查该主机"],
  ],
  "cloud-readings-left": [
    ["It stays until its readings are in the database", "读数全部入库后才会下线"],
    [
      "Make sure that the database and the node are running; removing the node loses its readings",
      "请确认数据库和该节点运行正常；移除节点将丢弃其未入库的读数",
    ],
  ],
  "cloud-node-dead": [
    ["Its node stays dead", "节点长时间没有响应"],
    [
      "The server is restarted from time to time; removing the node loses the readings on its disk",
      "主机会定期自动重启；移除节点将丢弃其磁盘上未入库的读数",
    ],
  ],
  "cloud-not-joined": [
    ["Its server started, but no node joined", "主机已启动，但节点没有加入"],
    [
      "Check `openstack console log show`: usually it cannot reach the other nodes, or hearth is not installed",
      "用 `openstack console log show` 查看其输出：通常是连接不到其他节点，或没有安装 hearth",
    ],
  ],
};

/** What is wrong, in a few words. */
export function faultName(code: string): string {
  const fault = FAULTS[code];
  return fault ? said(fault[0]) : code;
}

/** A newer cluster may have other codes: they stand for themselves. */
export function faultText({ fault, retiringSince }: Machine): [what: string, step: string] {
  const [what, step] = FAULTS[fault] ?? [[fault, fault], RETRIED];
  return [said(what), said(retiringSince && step === RETRIED ? RETRIED_ALONE : step)];
}
