import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Lines", "线路", "Linien"],
  fine: (n: number) => [
    n === 1 ? "The line is up" : `All ${number(n)} lines are up`,
    `${number(n)} 条线路全部正常`,
    n === 1 ? "Die Linie ist in Betrieb" : `Alle ${number(n)} Linien sind in Betrieb`,
  ],
  down: (n: number, of: number) => [
    `${number(n)} of ${number(of)} ${n === 1 ? "is" : "are"} down`,
    `共 ${number(of)} 条线路，${number(n)} 条不通`,
    `${number(n)} von ${number(of)} ${n === 1 ? "ist" : "sind"} ausgefallen`,
  ],
  slow: (n: number) => [
    `${number(n)} ${n === 1 ? "is" : "are"} overloaded`,
    `${number(n)} 条来不及抄完`,
    `${number(n)} ${n === 1 ? "ist" : "sind"} überlastet`,
  ],
  worst: ["Worst first", "异常优先", "Gestörte zuerst"],
  station: ["By station", "按换热站", "Nach Station"],
  node: ["By node", "按节点", "Nach Knoten"],
  order: ["Order", "排序", "Sortierung"],
  import: ["Import lines", "导入线路", "Linien importieren"],

  line: ["Line", "线路", "Linie"],
  condition: ["State", "状态", "Zustand"],
  owner: ["Node", "节点", "Knoten"],
  none: ["none", "无", "keiner"],
  meters: ["Meters", "热表", "Zähler"],
  missing: ["Silent", "缺抄", "Stumm"],
  load: ["Load", "占用率", "Auslastung"],
  day: ["Last 24 hours", "最近 24 小时", "Letzte 24 Stunden"],
  filter: ["Name, label or endpoint", "名称、位置或地址", "Name, Label oder Endpunkt"],
  pages: ["Pages of the list", "分页", "Seiten der Liste"],
  previous: ["Previous", "上一页", "Zurück"],
  next: ["Next", "下一页", "Weiter"],
  shown: (first: number, last: number, of: number) => [
    `${number(first)} to ${number(last)} of ${number(of)}`,
    `第 ${number(first)} 至 ${number(last)} 条，共 ${number(of)} 条`,
    `${number(first)} bis ${number(last)} von ${number(of)}`,
  ],
  noneFound: ["No lines found", "没有找到线路", "Keine Linien gefunden"],

  speaks: ["up", "正常", "in Betrieb"],
  some: ["some silent", "部分无应答", "teils stumm"],
  tooSlow: ["overloaded", "来不及抄完", "überlastet"],
  unknown: ["unknown", "未知", "unbekannt"],

  emptyTitle: ["No lines yet", "还没有线路", "Noch keine Linien"],
  emptyText: [
    "A line is a serial port, a gateway or a DTU.",
    "线路可以是串口、网关或主动上线的 DTU。",
    "Eine Linie ist eine serielle Schnittstelle, ein Gateway oder eine DTU.",
  ],

  // the panel
  back: ["All lines", "全部线路", "Alle Linien"],
  endpoint: ["Endpoint", "地址", "Endpunkt"],
  since: (what: string, at: string) => [`${what}, since ${at}`, `${what}，自 ${at} 起`, `${what}, seit ${at}`],
  ownerIs: ["Owner", "归属节点", "Zuständig"],
  why: ["Assignment reason", "分配原因", "Grund der Zuordnung"],
  lastAnswer: ["Last response", "最近应答", "Letzte Antwort"],
  answerOf: (meter: string, ago: string) => [`${meter}, ${ago}`, `${meter}，${ago}`, `${meter}, ${ago}`],
  showMeters: ["Meters of this line", "该线路的热表", "Zähler dieser Linie"],
  tooSlowStep: [
    "Move meters to another line, or read them less often",
    "把部分热表移到其他线路，或降低抄读频率",
    "Verlegen Sie Zähler auf eine andere Linie, oder lesen Sie sie seltener ab",
  ],

  // listening
  now: ["Live traffic", "线路实时报文", "Datenverkehr live"],
  listen: ["Trace", "监听", "Mitlesen"],
  hold: ["Pause", "暂停", "Anhalten"],
  goOn: ["Resume", "继续", "Fortsetzen"],
  stop: ["Stop", "停止", "Stopp"],
  harmless: ["Tracing does not affect the line.", "监听不影响线路。", "Das Mitlesen beeinflusst die Linie nicht."],
  quiet: ["No traffic since the trace started.", "开始监听以来没有报文。", "Kein Datenverkehr seit Beginn des Mitlesens."],
  lost: (n: number) => [
    `${counted(n, "message")} dropped`,
    `此处省略 ${number(n)} 条报文`,
    `${counted(n, "Nachricht", "Nachrichten")} ausgelassen`,
  ],
  poll: ["poll", "抄读", "Abfrage"],
  "read-back": ["read-back", "回读", "Rücklesen"],
  command: ["command", "指令", "Befehl"],
  scan: ["scan", "搜索", "Suche"],

  // lines that listen
  feeds: ["Delivers to", "所属数据源", "Liefert an"],
  lastMessage: ["Last message", "最近报文", "Letzte Nachricht"],
  heard: ["Senders heard", "已收听的设备", "Empfangene Sender"],
  delivery: ["Delivery", "数据接入", "Anlieferung"],
  radio: ["Radio meters", "无线热表", "Funkzähler"],
  endpointHint: [
    "tcp://HOST:PORT, modbus-tcp://HOST:PORT, serial:///dev/ttyS0, dialin://UNIT. Radio: push://, mqtt://USER@HOST:PORT/TOPIC, mqtts://…, or a receiver such as im871a:///dev/ttyUSB0 (also iu891a, amber, cul, text)",
    "tcp://HOST:PORT、modbus-tcp://HOST:PORT、serial:///dev/ttyS0、dialin://UNIT。无线：push://、mqtt://USER@HOST:PORT/TOPIC、mqtts://…，或接收器，如 im871a:///dev/ttyUSB0（另有 iu891a、amber、cul、text）",
    "tcp://HOST:PORT, modbus-tcp://HOST:PORT, serial:///dev/ttyS0, dialin://UNIT. Funk: push://, mqtt://USER@HOST:PORT/TOPIC, mqtts://… oder ein Empfänger wie im871a:///dev/ttyUSB0 (auch iu891a, amber, cul, text)",
  ],
  optionsHint: [
    "Options follow a ?, joined by &: source=LINE (only feeds that source), silent_after=3h, zone=Europe/Berlin, decrypted=yes, authority=/path.pem",
    "选项写在 ? 之后，以 & 连接：source=LINE（只向该数据源提供报文）、silent_after=3h、zone=Europe/Berlin、decrypted=yes、authority=/path.pem",
    "Optionen folgen auf ein ?, verbunden mit &: source=LINE (speist nur diese Quelle), silent_after=3h, zone=Europe/Berlin, decrypted=yes, authority=/path.pem",
  ],

  // looking for meters
  look: ["Scan for meters", "搜索热表", "Zähler suchen"],
  find: ["Find meters", "搜索热表", "Zähler suchen"],

  // editing
  add: ["Add line…", "添加线路…", "Neue Linie…"],
  addTitle: ["Add a line", "添加线路", "Linie anlegen"],
  addAct: ["Add line", "添加线路", "Linie anlegen"],
  name: ["Name", "名称", "Name"],
  evenParity: ["even", "偶校验", "gerade"],
  noneParity: ["none", "无校验", "keine"],
  oddParity: ["odd", "奇校验", "ungerade"],
  edit: ["Edit…", "编辑…", "Bearbeiten…"],
  editTitle: (line: string) => [`Edit ${line}`, `编辑 ${line}`, `${line} bearbeiten`],
  editAct: ["Save", "保存", "Speichern"],
  leave: ["Cancel", "取消", "Abbrechen"],
  baud: ["Baud rate", "波特率", "Baudrate"],
  parity: ["Parity", "校验位", "Parität"],
  stopBits: ["Stop bits", "停止位", "Stoppbits"],
  extra: ["Extra response timeout, ms", "附加应答时间（毫秒）", "Zusätzliche Antwortfrist, ms"],
  repeats: ["Retries", "重试次数", "Wiederholungen"],
  schedule: ["Schedule of its meters; empty: the plant's", "热表的抄表计划；留空则按热网的计划", "Zeitplan ihrer Zähler; leer: der der Anlage"],
  remove: ["Remove…", "删除…", "Entfernen…"],
  removeTitle: (line: string) => [`Remove ${line}?`, `删除 ${line}？`, `${line} entfernen?`],
  removeText: [
    "It has no meters. Its readings stay in the database.",
    "该线路没有热表。已抄读数保留在数据库中。",
    "Sie hat keine Zähler. Ihre Ablesungen bleiben in der Datenbank.",
  ],
  removeFirst: (n: number) => [
    `It still has ${counted(n, "meter")}. Remove ${n === 1 ? "it" : "them"} or move ${n === 1 ? "it" : "them"} to another line first.`,
    `该线路还有 ${number(n)} 块热表，请先删除或移到其他线路。`,
    `Sie hat noch ${counted(n, "Zähler", "Zähler")}. Entfernen Sie ${n === 1 ? "ihn" : "diese"} zuerst, oder verlegen Sie ${n === 1 ? "ihn" : "sie"} auf eine andere Linie.`,
  ],
  removeAct: (line: string) => [`Remove ${line}`, `删除 ${line}`, `${line} entfernen`],
});
