// The Chinese of the cluster's events; their English comes from the cluster. All events are in docs/codes.md.
import type { Event } from "../api/generated/admin_pb";
import { number } from "../format/number";
import { language } from "../language/words";
import { capital } from "./problems";

type Parameters = Readonly<Record<string, string>>;

const count = (value: string | undefined): string => number(Number(value));

export const EVENTS: Readonly<Record<string, (p: Parameters) => string>> = {
  "leader-elected": (p) => `节点 ${p.node} 成为主节点`,
  "feature-level-raised": (p) => `集群的功能级别已升至 ${p.level}`,
  "state-restored": (p) => `集群已与数据库对齐：接管 ${count(p.lines)} 条线路、${count(p.meters)} 块表，跳过 ${count(p.skipped)} 行`,
  "leader-clock-off": (p) => `节点 ${p.node} 时钟偏差过大，主节点移交给节点 ${p.to}`,
  "node-dead": (p) => `节点 ${p.node} 已停止，${p.seconds} 秒没有响应`,
  "node-alive": (p) => `节点 ${p.node} 恢复在线`,
  "node-follows": (p) => `节点 ${p.node} 已跟上日志`,
  "nodes-vote": (p) => `投票节点为 ${p.nodes}`,
  "node-forgotten": (p) => `节点 ${p.node} 已从集群移除`,
  "spool-level": (p) => `节点 ${p.node} 的缓存已用 ${p.percent} %，级别 ${p.level}`,
  "lines-without-node": (p) => `${p.lines} 条线路没有可用节点`,
  "lines-assigned": (p) => `${p.lines} 条线路分配给节点 ${p.nodes}`,
  "lines-revoked": (p) => `${p.lines} 条线路正在迁移到节点 ${p.nodes}`,
  "database-away": (p) => `数据库停止写入：${p.error}；${count(p.records)} 条等待`,
  "database-back": (p) => `数据库恢复写入，中断 ${count(p.seconds)} 秒`,
  "records-set-aside": (p) => `${count(p.records)} 条记录数据库拒收，已放入表 rejected`,
  "record-lost": (p) => `一条记录连表 rejected 也无法写入：${p.error}`,
  "registry-not-copied": (p) => `线路和热表未能复制到数据库：${p.error}`,
  "tables-not-kept": (p) => `数据库表维护失败，将重试：${p.error}`,
  "machine-wanted": (p) => `按规则需要新增云主机 ${p.machine}`,
  "machine-retired": (p) => `云主机 ${p.machine} 不再需要，正在下线`,
  "machine-gone": (p) => `云主机 ${p.machine} 已删除`,
  "machine-orphan": (p) => `云主机 ${p.machine}（${p.server}）不属于本集群的任何节点，已删除`,
};

export function eventText(event: Event): string {
  return (language.value === "zh" && EVENTS[event.code]?.(event.parameters)) || capital(event.text);
}
