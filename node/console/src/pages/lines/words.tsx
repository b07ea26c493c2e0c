import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Lines", "线路"],
  fine: (n: number) => [n === 1 ? "The line is up" : `All ${number(n)} lines are up`, `${number(n)} 条线路全部正常`],
  down: (n: number, of: number) => [
    `${number(n)} of ${number(of)} ${n === 1 ? "is" : "are"} down`,
    `共 ${number(of)} 条线路，${number(n)} 条不通`,
  ],
  slow: (n: number) => [
    `${number(n)} ${n === 1 ? "is" : "are"} overloaded`,
    `${number(n)} 条来不及抄完`,
  ],
  worst: ["Worst first", "异常优先"],
  station: ["By station", "按换热站"],
  node: ["By node", "按节点"],
  order: ["Order", "排序"],
  import: ["Import lines", "导入线路"],

  line: ["Line", "线路"],
  condition: ["State", "状态"],
  owner: ["Node", "节点"],
  none: ["none", "无"],
  meters: ["Meters", "热表"],
  missing: ["Silent", "缺抄"],
  load: ["Load", "占用率"],
  day: ["Last 24 hours", "最近 24 小时"],
  filter: ["Name, label or endpoint", "名称、位置或地址"],
  pages: ["Pages of the list", "分页"],
  previous: ["Previous", "上一页"],
  next: ["Next", "下一页"],
  shown: (first: number, last: number, of: number) => [
    `${number(first)} to ${number(last)} of ${number(of)}`,
    `第 ${number(first)} 至 ${number(last)} 条，共 ${number(of)} 条`,
  ],
  noneFound: ["No lines found", "没有找到线路"],

  speaks: ["up", "正常"],
  some: ["some silent", "部分无应答"],
  tooSlow: ["overloaded", "来不及抄完"],
  unknown: ["unknown", "未知"],

  emptyTitle: ["No lines yet", "还没有线路"],
  emptyText: ["A line is a serial port, a gateway or a DTU.", "线路可以是串口、网关或主动上线的 DTU。"],

  // the panel
  back: ["All lines", "全部线路"],
  endpoint: ["Endpoint", "地址"],
  since: (what: string, at: string) => [`${what}, since ${at}`, `${what}，自 ${at} 起`],
  ownerIs: ["Owner", "归属节点"],
  why: ["Assignment reason", "分配原因"],
  lastAnswer: ["Last response", "最近应答"],
  answerOf: (meter: string, ago: string) => [`${meter}, ${ago}`, `${meter}，${ago}`],
  showMeters: ["Meters of this line", "该线路的热表"],
  tooSlowStep: ["Move meters to another line, or read them less often", "把部分热表移到其他线路，或降低抄读频率"],

  // listening
  now: ["Live traffic", "线路实时报文"],
  listen: ["Trace", "监听"],
  hold: ["Pause", "暂停"],
  goOn: ["Resume", "继续"],
  stop: ["Stop", "停止"],
  harmless: ["Tracing does not affect the line.", "监听不影响线路。"],
  quiet: ["No traffic since the trace started.", "开始监听以来没有报文。"],
  lost: (n: number) => [`${counted(n, "message")} dropped`, `此处省略 ${number(n)} 条报文`],
  poll: ["poll", "抄读"],
  "read-back": ["read-back", "回读"],
  command: ["command", "指令"],
  scan: ["scan", "搜索"],

  // lines that listen
  feeds: ["Delivers to", "所属数据源"],
  lastMessage: ["Last message", "最近报文"],
  heard: ["Senders heard", "已收听的设备"],
  delivery: ["Delivery", "数据接入"],
  radio: ["Radio meters", "无线热表"],
  endpointHint: [
    "tcp://HOST:PORT, modbus-tcp://HOST:PORT, serial:///dev/ttyS0, dialin://UNIT. Radio: push://, mqtt://USER@HOST:PORT/TOPIC, mqtts://…, or a receiver such as im871a:///dev/ttyUSB0 (also iu891a, amber, cul, text)",
    "tcp://HOST:PORT、modbus-tcp://HOST:PORT、serial:///dev/ttyS0、dialin://UNIT。无线：push://、mqtt://USER@HOST:PORT/TOPIC、mqtts://…，或接收器，如 im871a:///dev/ttyUSB0（另有 iu891a、amber、cul、text）",
  ],
  optionsHint: [
    "Options follow a ?, joined by &: source=LINE (only feeds that source), silent_after=3h, zone=Europe/Berlin, decrypted=yes, authority=/path.pem",
    "选项写在 ? 之后，以 & 连接：source=LINE（只向该数据源提供报文）、silent_after=3h、zone=Europe/Berlin、decrypted=yes、authority=/path.pem",
  ],

  // looking for meters
  look: ["Scan for meters", "搜索热表"],
  find: ["Find meters", "搜索热表"],

  // editing
  add: ["Add line…", "添加线路…"],
  addTitle: ["Add a line", "添加线路"],
  addAct: ["Add line", "添加线路"],
  name: ["Name", "名称"],
  evenParity: ["even", "偶校验"],
  noneParity: ["none", "无校验"],
  oddParity: ["odd", "奇校验"],
  edit: ["Edit…", "编辑…"],
  editTitle: (line: string) => [`Edit ${line}`, `编辑 ${line}`],
  editAct: ["Save", "保存"],
  leave: ["Cancel", "取消"],
  baud: ["Baud rate", "波特率"],
  parity: ["Parity", "校验位"],
  stopBits: ["Stop bits", "停止位"],
  extra: ["Extra response timeout, ms", "附加应答时间（毫秒）"],
  repeats: ["Retries", "重试次数"],
  schedule: ["Schedule of its meters; empty: the plant's", "热表的抄表计划；留空则按热网的计划"],
  remove: ["Remove…", "删除…"],
  removeTitle: (line: string) => [`Remove ${line}?`, `删除 ${line}？`],
  removeText: ["It has no meters. Its readings stay in the database.", "该线路没有热表。已抄读数保留在数据库中。"],
  removeFirst: (n: number) => [
    `It still has ${counted(n, "meter")}. Remove ${n === 1 ? "it" : "them"} or move ${n === 1 ? "it" : "them"} to another line first.`,
    `该线路还有 ${number(n)} 块热表，请先删除或移到其他线路。`,
  ],
  removeAct: (line: string) => [`Remove ${line}`, `删除 ${line}`],
});
