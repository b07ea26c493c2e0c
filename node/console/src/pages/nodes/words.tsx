import { counted, number } from "../../format/number";
import { words } from "../../language/words";

const MAY_FAIL = ["None", "One", "Two", "Three"];

export const w = words({
  title: ["Nodes", "节点"],
  alive: (n: number, of: number) => [n === of ? `${n} alive.` : `${n} of ${of} alive.`, n === of ? `${n} 个节点在线。` : `共 ${of} 个节点，${n} 个在线。`],
  both: (one: string, other: string) => [`${one} ${other}`, one + other],
  spare: (n: number) => [
    `${MAY_FAIL[n] ?? n} can fail without losing quorum.`,
    `允许再有 ${n} 个节点故障，不影响抄表。`,
  ],
  noSpare: ["If one more fails, quorum is lost and polling stops.", "再有一个节点故障，抄表就会停止。"],

  node: ["Node", "节点"],
  condition: ["State", "状态"],
  role: ["Role", "角色"],
  lines: ["Lines", "线路"],
  silent: ["Silent", "缺抄"],
  spool: ["Spool", "缓存"],
  clock: ["Clock", "时钟"],
  release: ["Version", "版本"],
  older: ["older", "较旧"],
  certificate: ["Certificate expires", "证书有效期"],
  actions: ["Actions", "操作"],
  ms: (n: number) => [`${n > 0 ? "+" : n < 0 ? "−" : ""}${number(Math.abs(n))} ms`, `${n > 0 ? "+" : n < 0 ? "−" : ""}${number(Math.abs(n))} 毫秒`],

  up: ["alive", "在线"],
  suspect: ["not responding", "没有响应"],
  dead: ["dead", "已停止"],
  unknown: ["unknown", "未知"],
  draining: ["draining", "正在移出线路"],
  drained: ["drained", "线路已移出"],

  leader: ["leader", "主节点"],
  voter: ["voter", "投票节点"],
  learner: ["learner", "跟随节点"],
  joining: ["joining", "正在加入"],

  // draining
  drain: ["Drain…", "移出线路…"],
  drainTitle: (node: string) => [`Drain ${node}?`, `移出 ${node} 的线路？`],
  drainText: ["It stays in the cluster, but gets no lines until you resume it.", "它仍是集群成员，但不再负责任何线路，直到您让它恢复工作。"],
  drainAct: (node: string) => [`Drain ${node}`, `移出线路`],
  leave: ["Cancel", "保持不变"],
  move: ["Lines to move", "移出的线路"],
  moveTo: (lines: number, nodes: string) => [`${number(lines)}, to ${nodes}`, `${number(lines)} 条，移到 ${nodes}`],
  nobody: ["no node: they will have no owner", "无处可去：将没有归属节点"],
  lead: ["New leader", "主节点变为"],
  another: ["another node", "另一个节点"],
  afterwards: ["Once it is stopped", "停机之后"],
  afterNoSpare: ["one more failure loses quorum", "再有一个节点故障，抄表就会停止"],
  afterSpare: (n: number) => [`${n} more can fail`, `还可有 ${n} 个节点故障`],
  resume: ["Resume", "恢复工作"],

  // removing
  remove: ["Remove…", "移除…"],
  removeTitle: (node: string) => [`Remove ${node} from the cluster?`, `将 ${node} 移出集群？`],
  removeText: ["The other nodes will refuse it. To return, it must join as a new node.", "此后其他节点会拒绝它。如需恢复，须作为新节点加入。"],
  undelivered: (n: number) => [`${counted(n, "record")} not yet in the database`, `${number(n)} 条尚未入库的记录`],
  removeAct: (node: string) => [`Remove ${node}`, `移除 ${node}`],
  giveUp: (n: number) => [`I give up ${counted(n, "record")} for good`, `我确认永久放弃这 ${number(n)} 条记录`],
  giveUpSpool: ["I give up its spool for good", "我确认永久放弃该节点的缓存"],
  giveUpAct: ["Remove anyway", "仍然移除"],

  // adding
  add: ["Add a node", "添加节点"],
  typeThis: ["Run this on the new server", "在新机器上运行"],
  close: ["Close", "关闭"],
  waiting: (until: string) => [
    `Waiting for the node. This command admits one node, until ${until}.`,
    `正在等待连接。此命令可让一个节点加入，有效期至 ${until}。`,
  ],
  joined: (node: string) => [`${node} has joined. Lines move to it automatically.`, `${node} 已加入，线路会自动分配给它。`],

  // below
  units: ["Connected DTUs without a line", "已连接但没有线路的 DTU"],
  noUnits: ["None", "无"],
  called: (node: string, times: number, at: string) => [
    `to ${node}, ${counted(times, "time")}, last ${at}`,
    `连接 ${node} ${number(times)} 次，最近 ${at}`,
  ],
  makeLine: ["Create line", "创建线路"],
  way: ["Database writes", "写入数据库"],
  database: ["Database", "数据库"],
  takes: ["accepting writes", "正常写入"],
  takesNot: ["not accepting writes", "未写入"],
  none: ["none", "未配置"],
  commit: ["Last commit", "最近写入"],
  waits: ["Spool backlog", "缓存中等待"],
  readings: (n: number) => [counted(n, "reading"), `${number(n)} 条读数`],
  aside: ["Rejected", "拒收"],
  rows: (n: number) => [counted(n, "row"), `${number(n)} 行`],
  happened: ["Recent events", "最近事件"],
  nothing: ["No events since the last election", "主节点当选以来无事件"],
});
