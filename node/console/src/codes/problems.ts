// The Chinese of the cluster's problems; their English comes from the cluster. All problems are in docs/codes.md.
import type { Problem } from "../api/generated/admin_pb";
import { number } from "../format/number";
import { when } from "../format/time";
import { language } from "../language/words";
import { CAUSES, causeStep, causeTitle } from "./causes";

type Parameters = Readonly<Record<string, string>>;
type Chinese = readonly [what: string, remedy: string];

const seconds = (ms: string | undefined): string => `${(Number(ms) / 1000).toFixed(1)} 秒`;
const count = (value: string | undefined): string => number(Number(value));

export const PROBLEMS: Readonly<Record<string, (p: Parameters) => Chinese>> = {
  "no-leader": (p) => [
    `节点 ${p.node} 找不到主节点：没有主节点时不会抄表，也无法更改任何内容`,
    `启动未运行的节点并检查网络（正在尝试 ${p.peers}）；若地址已变更，请写入 node.peers；若节点已永久丢失，请运行 \`hearth recover\``,
  ],
  "log-stalled": (p) => [`节点 ${p.node} 的 Raft 日志已有 ${p.seconds} 秒未提交：无法更改任何内容`, "查看投票节点的日志，检查其磁盘和版本"],
  "commands-held": (p) => [`集群启动前的 ${count(p.commands)} 条命令正在等待数据库确认是否已执行`, "恢复数据库，或取消这些命令后重新提交"],
  "disk-low": (p) => [`节点 ${p.name} 的磁盘仅剩 ${count(p.bytes)} 字节：磁盘写满后节点将停止`, "清理或扩容 node.data_dir 所在的文件系统"],
  "backup-failed": (p) => [`节点 ${p.name} 无法写入备份：${p.error}`, "确保 backup.dir 可写且空间充足；节点每分钟重试一次"],
  "feature-level-held": (p) => [`节点 ${p.name} 将集群保持在功能级别 ${p.level}：新功能未启用`, "确认无需回退后，删除 node.max_feature_level 并重启该节点"],
  "one-voter": () => ["集群只有一个投票节点：它一旦故障，就无法更改任何内容", "再加入两个节点"],
  "voters-none-to-spare": (p) => [`${p.voters} 个投票节点中 ${p.alive} 个在线，至少需要 ${p.needed} 个：不能再有节点故障`, "启动停止的节点"],
  "voters-too-few": (p) => [`${p.voters} 个投票节点中只有 ${p.alive} 个在线，至少需要 ${p.needed} 个：无法更改任何内容`, "启动停止的节点"],
  "database-none": () => ["没有配置数据库：读数留在各节点的缓存中", "在每个节点的配置中设置 mysql.endpoints"],
  "database-unreachable": (p) => [`无法连接数据库 ${p.endpoint}：${p.error}`, "恢复数据库；等待的读数随后自动写入"],
  "database-refuses": (p) => [`数据库 ${p.endpoint} 拒绝写入：${p.error}`, "按错误提示处理；等待的读数随后自动写入"],
  "database-of-another-cluster": (p) => [`数据库 ${p.endpoint} 属于另一个集群 ${p.owner}：不写入任何内容`, "更换数据库，或由其所有者释放"],
  "database-stalled": (p) => [`数据库 ${p.endpoint} 的一次写入已等待 ${p.seconds} 秒，共 ${count(p.records)} 条`, "查看数据库中是谁持有锁"],
  "database-held": (p) => [`数据库 ${p.endpoint} 为空或只恢复了一部分：暂停写入`, "导入完整的备份后自动恢复写入；或运行 hearth database resume 接受现状"],
  "database-replaying": (p) => [`数据库已回退：节点 ${p.nodes} 重放缓存之前，读数不完整`, "暂缓导出和计费；启动停止的节点，或移除不再恢复的节点"],
  "database-rolled-back": (p) => [
    `数据库曾回退，已重放 ${count(p.replayed)} 条记录。丢失：至多 ${count(p.records)} 条记录、${count(p.slots)} 次抄读、${count(p.audit_rows)} 条审计记录、${count(p.commands)} 条命令`,
    "查明原因，然后运行 hearth database acknowledge",
  ],
  "database-clock-differs": (p) => [`数据库时钟与集群时间相差 ${Math.round(Math.abs(Number(p.ahead_ms)) / 1000)} 秒`, "校正错误的时钟；若是节点的时钟，停止所有节点后再启动"],
  "deletion-held": (p) => [`${p.settings} 将一次删除超过一周的数据：等待批准`, "检查时钟和这些设置；无误则运行 hearth database approve-deletion"],
  "rows-set-aside": (p) => [`${count(p.rows)} 行数据库拒收，已放入表 rejected`, "查看表 rejected 中的原因"],
  "slots-unaccounted": (p) => [`${count(p.slots)} 次已结束的抄读在数据库中没有记录`, "检查是否有人删除了数据库中的行"],
  "accounts-stopped": (p) => [`抄读台账停止更新：${p.error}`, "按错误提示处理"],
  "accounts-behind": (p) => [
    `抄读台账落后 ${count(p.seconds)} 秒，${p.node === "0" ? "正在追赶" : `正在等待节点 ${p.node}`}`,
    p.node === "0" ? "数字下降时请等待；若持续增长，请查看数据库负载" : "启动该节点；或在它不再恢复时将其移除",
  ],
  "lines-without-node": (p) => [`线路 ${p.line}${p.lines === "1" ? "" : ` 等 ${p.lines} 条线路`}没有可用节点：没有节点带标签 ${p.requires}`, "给某个节点加上该标签"],
  "lines-unassigned": (p) => [`线路 ${p.line}${p.lines === "1" ? "" : ` 等 ${p.lines} 条线路`}没有归属节点`, "通常几秒内自动分配；否则查看主节点的日志"],
  "meter-clocks-in-other-zone": (p) => [`${count(p.meters)} 块热表的时钟是 ${p.offset}，而不是 ${p.expected}`, "若这就是热网的时区，请在日历中更正；若只是热表如此，请设置 sanity.meter_zone"],
  "line-overloaded": (p) => [`线路 ${p.line} 需要 ${(Number(p.permille) / 10).toFixed(0)} % 的时间：会延迟或缺抄`, "把部分热表移到其他线路，或降低抄读频率"],
  "lines-overloaded": (p) => [`另有 ${p.lines} 条线路来不及抄完`, "把部分热表移到其他线路，或降低抄读频率"],
  "node-dead": (p) => [p.lines === "0" ? `节点 ${p.name} 已停止，线路已移走` : `节点 ${p.name} 已停止，仍占有 ${p.lines} 条线路`, "重新启动；若不再使用，请将其移除"],
  "node-suspect": (p) => [`节点 ${p.name} 没有响应`, "等待其租约到期；若仍无响应，请重新启动"],
  "node-draining": (p) => [`节点 ${p.name} 正在移出线路，还剩 ${p.lines} 条`, "线路移出后可以停机；也可以让它恢复工作"],
  "time-unknown": () => ["各节点的时钟不一致：停止抄表", "校准各节点的时钟"],
  "time-behind": (p) => [`集群时间相差 ${seconds(p.behind_ms)}，正在校正，约需 ${p.minutes} 分钟`, "无需处理"],
  "logins-refused": (p) => [`节点 ${p.name} 在 15 分钟内拒绝了 ${p.refused} 次错误的密码或令牌`, "若非输错，则有人在猜测密码：日志中有来源地址"],
  "certificate-ends": (p) => [`节点 ${p.name} 的证书将于 ${when(Number(p.ends_at))} 到期，且未能续期`, "重新启动该节点，它会自动续期；原因见其日志"],
  "authority-ends": (p) => [`集群的根证书将于 ${when(Number(p.ends_at))} 到期`, "更换：`hearth authority replace`"],
  "clock-off": (p) => [`节点 ${p.name} 的时钟相差 ${seconds(p.offset_ms)}`, "校准时钟：`timedatectl set-ntp true`"],
  "clock-too-far-off": (p) => [`节点 ${p.name} 的时钟相差 ${seconds(p.offset_ms)}：其线路移交其他节点`, "校准时钟：`timedatectl set-ntp true`"],
  "open-files-low": (p) => [`节点 ${p.name} 最多同时打开 ${p.most} 条线路，可能需要 ${p.lines} 条：线路轮流打开，可能缺抄`, "提高该服务的 LimitNOFILE"],
  "unit-unknown": (p) => [`DTU ${p.unit}${p.units === "1" ? "" : ` 等 ${p.units} 台`}已连接节点 ${p.name}，但没有对应线路`, `导入地址为 dialin://${p.unit} 的线路`],
  "unit-contested": (p) => [`DTU ${p.unit}${p.units === "1" ? "" : ` 等 ${p.units} 台`}在连接期间反复重连节点 ${p.name}：有两台设备使用同一编号`, `找到 ${p.peer} 处的设备，为其设置自己的编号`],
  "spool-fills": (p) => [`节点 ${p.name} 的缓存已用 ${p.percent} %`, "恢复数据库，或提高 spool.max_bytes"],
  "spool-damaged": (p) => [`节点 ${p.name} 的缓存中有 ${p.records} 条记录因磁盘损坏丢失`, "检查该节点的磁盘"],
  "spool-backlog": (p) => [`节点 ${p.name} 的缓存中有 ${count(p.records)} 条等待写入，最早的已等待 ${count(p.seconds)} 秒`, "恢复数据库；缓存随后自动写入"],
  "alarm-recipients-refused": (p) => [`通过 ${p.channel} 发送的报警已送达其他接收方，但未送达 ${p.refused}`, "请更正该接收方或其权限；下一条消息全部送达后此问题即消除"],
  "alarms-not-sent": (p) => [`报警无法通过 ${p.channel} 送达 ${p.receiver}：${p.error}`, "修复后用 `hearth alarm test` 试发；未送出的报警会补发"],
  "server-unknown": (p) => [`云主机 ${p.machine}（${p.server}）不属于本集群的任何节点，可能存有未入库的读数`, "hearth 不会删除它：如需其中的读数，请先保存 /var/lib/hearth，再用 `openstack server delete` 删除"],
  "cloud-away": (p) => [`云平台无法访问：${p.error}`, "抄表不受影响，期间不增减节点；`hearth cloud check` 会指出问题"],
  "machine-stuck": (p) => [`云主机 ${p.machine} 未能继续：${p.detail}`, "会自动重试；`hearth fleet show` 显示其状态"],
  "alarm-settings-differ": (p) => [`以下节点的报警设置与主节点不同：${p.nodes}`, "使各节点配置中的 [alarms] 部分一致，然后重新启动；否则更换主节点后报警方式会改变"],
  "versions-differ": (p) => [`各节点版本不同：${p.versions}`, "将其余节点升级到同一版本"],
  "commands-near-limit": (p) => [`未结束的指令有 ${p.open} 条，上限为 ${p.most} 条`, "等待部分指令结束"],
  "commands-at-limit": (p) => [`未结束的指令已达上限 ${p.most} 条：新指令会被拒绝`, "等待部分指令结束，或取消一部分"],
};

/** Causes of silent meters are problems, too; Today shows them in its own way. */
export const isCause = (problem: { code: string }): boolean => problem.code in CAUSES;

/** What is wrong, and what to do next. */
export function problemText(problem: Pick<Problem, "code" | "parameters" | "what" | "remedy">): Chinese {
  const english: Chinese = [capital(problem.what), capital(problem.remedy)];
  if (isCause(problem)) return [causeTitle(problem, english[0]), causeStep(problem, english[1])];
  return (language.value === "zh" && PROBLEMS[problem.code]?.(problem.parameters)) || english;
}

/** The cluster's sentences begin with a small letter. */
export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
