import { counted, number } from "../../format/number";
import { words } from "../../language/words";

const MAY_FAIL = ["None", "One", "Two", "Three"];

export const w = words({
  title: ["Nodes", "节点", "Knoten"],
  alive: (n: number, of: number) => [
    n === of ? `${n} alive.` : `${n} of ${of} alive.`,
    n === of ? `${n} 个节点在线。` : `共 ${of} 个节点，${n} 个在线。`,
    n === of ? `${n} in Betrieb.` : `${n} von ${of} in Betrieb.`,
  ],
  both: (one: string, other: string) => [`${one} ${other}`, one + other, `${one} ${other}`],
  spare: (n: number) => [
    `${MAY_FAIL[n] ?? n} can fail without losing quorum.`,
    `允许再有 ${n} 个节点故障，不影响抄表。`,
    `${n === 1 ? "Einer darf" : `${n} dürfen`} ausfallen, ohne dass das Quorum verloren geht.`,
  ],
  onlyNode: ["If it fails, polling stops.", "该节点故障时，抄表就会停止。", "Fällt er aus, stoppt die Abfrage."],
  noSpare: [
    "If one more fails, quorum is lost and polling stops.",
    "再有一个节点故障，抄表就会停止。",
    "Fällt noch einer aus, geht das Quorum verloren, und die Abfrage stoppt.",
  ],

  node: ["Node", "节点", "Knoten"],
  condition: ["State", "状态", "Zustand"],
  role: ["Role", "角色", "Rolle"],
  lines: ["Lines", "线路", "Linien"],
  silent: ["Silent", "缺抄", "Stumm"],
  spool: ["Spool", "缓存", "Puffer"],
  clock: ["Clock", "时钟", "Uhr"],
  release: ["Version", "版本", "Version"],
  older: ["older", "较旧", "älter"],
  certificate: ["Certificate expires", "证书有效期", "Zertifikat gültig bis"],
  actions: ["Actions", "操作", "Aktionen"],
  ms: (n: number) => [
    `${n > 0 ? "+" : n < 0 ? "−" : ""}${number(Math.abs(n))} ms`,
    `${n > 0 ? "+" : n < 0 ? "−" : ""}${number(Math.abs(n))} 毫秒`,
    `${n > 0 ? "+" : n < 0 ? "−" : ""}${number(Math.abs(n))} ms`,
  ],

  up: ["alive", "在线", "in Betrieb"],
  suspect: ["not responding", "没有响应", "antwortet nicht"],
  dead: ["dead", "已停止", "ausgefallen"],
  unknown: ["unknown", "未知", "unbekannt"],
  draining: ["draining", "正在移出线路", "wird geräumt"],
  drained: ["drained", "线路已移出", "geräumt"],

  leader: ["leader", "主节点", "Leader"],
  voter: ["voter", "投票节点", "stimmberechtigt"],
  learner: ["learner", "跟随节点", "ohne Stimme"],
  joining: ["joining", "正在加入", "tritt bei"],

  // draining
  drain: ["Drain…", "移出线路…", "Räumen…"],
  drainTitle: (node: string) => [`Drain ${node}?`, `移出 ${node} 的线路？`, `${node} räumen?`],
  drainText: [
    "It stays in the cluster, but gets no lines until you resume it.",
    "它仍是集群成员，但不再负责任何线路，直到您让它恢复工作。",
    "Er bleibt im Cluster, erhält aber keine Linien, bis Sie ihn wieder freigeben.",
  ],
  drainAct: (node: string) => [`Drain ${node}`, `移出线路`, `${node} räumen`],
  leave: ["Cancel", "保持不变", "Abbrechen"],
  move: ["Lines to move", "移出的线路", "Zu verlegende Linien"],
  moveTo: (lines: number, nodes: string) => [
    `${number(lines)}, to ${nodes}`,
    `${number(lines)} 条，移到 ${nodes}`,
    `${number(lines)}, auf ${nodes}`,
  ],
  nobody: ["no node: they will have no owner", "无处可去：将没有归属节点", "kein Knoten: Sie bleiben ohne Zuordnung"],
  lead: ["New leader", "主节点变为", "Neuer Leader"],
  another: ["another node", "另一个节点", "ein anderer Knoten"],
  afterwards: ["Once it is stopped", "停机之后", "Sobald er gestoppt ist"],
  afterNoSpare: ["one more failure loses quorum", "再有一个节点故障，抄表就会停止", "ein weiterer Ausfall kostet das Quorum"],
  afterNoQuorum: ["there is no quorum, and polling stops", "集群失去多数，抄表停止", "fehlt das Quorum, und die Abfrage stoppt"],
  afterSpare: (n: number) => [`${n} more can fail`, `还可有 ${n} 个节点故障`, `noch ${counted(n, "Ausfall", "Ausfälle")} möglich`],
  resume: ["Resume", "恢复工作", "Freigeben"],

  // removing
  remove: ["Remove…", "移除…", "Entfernen…"],
  removeTitle: (node: string) => [`Remove ${node} from the cluster?`, `将 ${node} 移出集群？`, `${node} aus dem Cluster entfernen?`],
  removeText: [
    "The other nodes will refuse it. To return, it must join as a new node.",
    "此后其他节点会拒绝它。如需恢复，须作为新节点加入。",
    "Die anderen Knoten weisen ihn dann ab. Zurück kann er nur als neuer Knoten.",
  ],
  undelivered: (n: number) => [
    `${counted(n, "record")} not yet in the database`,
    `${number(n)} 条尚未入库的记录`,
    `${counted(n, "Datensatz", "Datensätze")} noch nicht in der Datenbank`,
  ],
  removeAct: (node: string) => [`Remove ${node}`, `移除 ${node}`, `${node} entfernen`],
  giveUp: (n: number) => [
    `I give up ${counted(n, "record")} for good`,
    `我确认永久放弃这 ${number(n)} 条记录`,
    `Ich gebe ${counted(n, "Datensatz", "Datensätze")} endgültig auf`,
  ],
  giveUpSpool: ["I give up its spool for good", "我确认永久放弃该节点的缓存", "Ich gebe seinen Puffer endgültig auf"],
  giveUpAct: ["Remove anyway", "仍然移除", "Trotzdem entfernen"],

  // adding
  add: ["Add a node", "添加节点", "Knoten hinzufügen"],
  typeThis: ["Run this on the new server", "在新机器上运行", "Führen Sie dies auf dem neuen Server aus"],
  close: ["Close", "关闭", "Schließen"],
  waiting: (until: string) => [
    `Waiting for the node. This command admits one node, until ${until}.`,
    `正在等待连接。此命令可让一个节点加入，有效期至 ${until}。`,
    `Warten auf den Knoten. Dieser Befehl lässt einen Knoten zu, bis ${until}.`,
  ],
  joined: (node: string) => [
    `${node} has joined. Lines move to it automatically.`,
    `${node} 已加入，线路会自动分配给它。`,
    `${node} ist beigetreten. Linien wechseln automatisch zu ihm.`,
  ],

  // below
  units: ["Connected DTUs without a line", "已连接但没有线路的 DTU", "Verbundene DTUs ohne Linie"],
  noUnits: ["None", "无", "Keine"],
  called: (node: string, times: number, at: string) => [
    `to ${node}, ${counted(times, "time")}, last ${at}`,
    `连接 ${node} ${number(times)} 次，最近 ${at}`,
    `mit ${node}, ${number(times)}-mal, zuletzt ${at}`,
  ],
  makeLine: ["Create line", "创建线路", "Linie anlegen"],
  way: ["Database writes", "写入数据库", "Schreiben in die Datenbank"],
  database: ["Database", "数据库", "Datenbank"],
  takes: ["accepting writes", "正常写入", "nimmt Daten an"],
  takesNot: ["not accepting writes", "未写入", "nimmt keine Daten an"],
  none: ["none", "未配置", "keine"],
  commit: ["Last commit", "最近写入", "Zuletzt geschrieben"],
  waits: ["Spool backlog", "缓存中等待", "Rückstand im Puffer"],
  readings: (n: number) => [counted(n, "reading"), `${number(n)} 条读数`, counted(n, "Ablesung", "Ablesungen")],
  aside: ["Rejected", "拒收", "Abgewiesen"],
  rows: (n: number) => [counted(n, "row"), `${number(n)} 行`, counted(n, "Zeile", "Zeilen")],
  happened: ["Recent events", "最近事件", "Letzte Ereignisse"],
  nothing: ["No events since the last election", "主节点当选以来无事件", "Keine Ereignisse seit der letzten Wahl"],
});
