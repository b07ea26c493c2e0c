import type { ComponentChildren } from "preact";
import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Missing readings", "缺抄热表", "Fehlende Ablesungen"],
  answer: (n: number, of: number) => [
    `${number(n)} of ${number(of)} meters, each counted once, under its root cause`,
    `共 ${number(of)} 块热表，缺抄 ${number(n)} 块；每块只计入一个原因`,
    `${number(n)} von ${number(of)} Zählern, jeder einmal unter seiner Ursache gezählt`,
  ],
  noneYet: ["No reading is missing yet", "目前没有缺抄", "Noch fehlt keine Ablesung"],
  span: ["Time range", "时间范围", "Zeitraum"],
  last: ["Last reading", "最近一次", "Letzte Ablesung"],
  today: ["Since midnight", "今日", "Seit Mitternacht"],
  week: ["7 days", "7 天", "7 Tage"],
  flaggedReadings: ["Flagged readings", "可疑读数", "Auffällige Ablesungen"],
  readRate: ["Read rate", "抄见率", "Ablesequote"],
  dailyReport: ["Daily report", "日报", "Tagesbericht"],
  export: ["Export", "导出", "Exportieren"],

  // the causes
  causes: ["Causes", "原因", "Ursachen"],
  all: ["All causes", "全部原因", "Alle Ursachen"],
  noneOf: ["none", "无", "keiner"],
  nodes: ["Nodes", "节点", "Knoten"],
  gateways: ["Gateways", "网关", "Gateways"],
  lines: ["Lines", "线路", "Linien"],
  buildings: ["Buildings", "楼栋", "Gebäude"],
  single: ["Individual meters", "个别热表", "Einzelne Zähler"],
  decoding: ["Decoding", "解析", "Dekodierung"],
  others: ["Others", "其他", "Sonstige"],

  // what is known of one
  nodeText: [
    "The node reads none of these meters. No other node can take over its lines until it releases them.",
    "该节点抄不到这些热表。在它释放线路之前，其他节点不能接管。",
    "Der Knoten liest keinen dieser Zähler ab. Kein anderer kann seine Linien übernehmen, bevor er sie freigibt.",
  ],
  gatewayText: [
    "All lines of the gateway are down, so none of its meters was polled.",
    "该网关的所有线路均不通，因此未向其热表发送请求。",
    "Alle Linien des Gateways sind ausgefallen, daher wurde keiner seiner Zähler abgefragt.",
  ],
  ownerText: [
    "A line without an owner is not read. No running node is eligible, or it has not been assigned yet.",
    "没有归属节点的线路不会抄读：没有可用节点，或尚未分配。",
    "Eine Linie ohne Knoten wird nicht abgelesen. Kein laufender Knoten kommt infrage, oder sie ist noch nicht zugeordnet.",
  ],
  busText: ["The line is open, but no meter responds.", "线路已打开，但没有任何热表应答。", "Die Linie ist offen, aber kein Zähler antwortet."],
  lineText: [
    "The line is down, so its meters were not polled.",
    "线路不通，因此未向其热表发送请求。",
    "Die Linie ist ausgefallen, daher wurden ihre Zähler nicht abgefragt.",
  ],
  buildingText: [
    "No meter in the building responds. Others on the same line do, so the line, its gateway and its node are working.",
    "整栋楼无应答，而同线其他热表正常：线路、网关和节点都没有问题。",
    "Kein Zähler im Gebäude antwortet. Andere an derselben Linie tun es, also arbeiten Linie, Gateway und Knoten.",
  ],
  singleText: [
    "Other meters on the same lines respond. Silent meters are polled less often, but always for daily values.",
    "同线的其他热表应答正常。无应答的热表会减少抄读，但日冻结时仍会抄读。",
    "Andere Zähler an denselben Linien antworten. Stumme Zähler werden seltener abgefragt, für Tageswerte aber immer.",
  ],
  refusedText: ["The meter responds, but refuses to send its data.", "热表应答，但拒绝提供数据。", "Der Zähler antwortet, verweigert aber seine Daten."],
  errorText: [
    "The meter reports an error, and sends no valid main register. The raw response is shown.",
    "热表报告故障，且未发送有效的主计量值。下面是收到的报文。",
    "Der Zähler meldet einen Fehler und sendet kein gültiges Hauptregister. Sie sehen die Rohdaten.",
  ],
  otherText: [
    "The response has another serial number, so it is not stored for this meter. The raw response is shown.",
    "应答中的表号不符，因此不记入该表。下面是收到的报文。",
    "Die Antwort hat eine andere Seriennummer und wird für diesen Zähler nicht gespeichert. Sie sehen die Rohdaten.",
  ],
  unknownText: [
    "The response is complete, but does not match the profile. The raw response is shown.",
    "应答完整，但与型号配置不符。下面是收到的报文。",
    "Die Antwort ist vollständig, passt aber nicht zum Profil. Sie sehen die Rohdaten.",
  ],
  brokenText: [
    "The response is corrupt. The last attempt is shown.",
    "收到了数据，但无法读取。下面是最后一次收到的报文。",
    "Die Antwort ist beschädigt. Sie sehen den letzten Versuch.",
  ],
  "not-heard": [
    "No gateway has passed on a message of these radio meters.",
    "没有网关转发这些无线热表的报文。",
    "Kein Gateway hat eine Nachricht dieser Funkzähler weitergegeben.",
  ],
  "gateway-silent": [
    "The gateways that hear these radio meters deliver nothing.",
    "接收这些无线热表的网关已中断上报。",
    "Die Gateways, die diese Funkzähler empfangen, liefern nichts.",
  ],
  unreadable: [
    "Messages arrive, but are refused. The page of their line has an example and the remedy.",
    "收到了报文，但被拒收。线路页面有示例和处理办法。",
    "Nachrichten kommen an, werden aber abgelehnt. Die Seite ihrer Linie zeigt ein Beispiel und die Abhilfe.",
  ],
  "no-key": [
    "Their messages arrive encrypted, and there is no key for them.",
    "收到了加密报文，但没有对应的密钥。",
    "Ihre Nachrichten kommen verschlüsselt an, und es gibt keinen Schlüssel dafür.",
  ],
  "wrong-key": [
    "Their messages arrive encrypted, and none of their keys fits.",
    "收到了加密报文，但现有密钥均不匹配。",
    "Ihre Nachrichten kommen verschlüsselt an, und keiner ihrer Schlüssel passt.",
  ],
  "format-unknown": [
    "Only compact telegrams have arrived. It takes a full one to read them.",
    "只收到了精简报文，需要一条完整报文才能解析。",
    "Bisher kamen nur Kompakttelegramme. Um sie zu lesen, ist ein vollständiges nötig.",
  ],
  "clear-text": [
    "Their messages are refused because they are not encrypted.",
    "报文未加密，已被拒收。",
    "Ihre Nachrichten werden abgelehnt, weil sie unverschlüsselt sind.",
  ],
  replayed: [
    "Their messages are refused because they repeat earlier ones.",
    "报文是以前报文的重放，已被拒收。",
    "Ihre Nachrichten werden abgelehnt, weil sie frühere wiederholen.",
  ],
  toRound: ["Plan a round", "安排巡检", "Rundgang planen"],
  toKeys: ["Add keys", "添加密钥", "Schlüssel hinterlegen"],
  toRadio: ["Open Radio", "打开“无线”页", "Zur Seite „Funk“"],
  restText: ["Only the number of these meters is known.", "这些热表只有总数，没有明细。", "Von diesen Zählern ist nur die Anzahl bekannt."],
  over: ["This cause has cleared", "该原因已消除", "Diese Ursache besteht nicht mehr"],
  overText: [
    "Its meters were read again, or are counted under another cause by now.",
    "其热表已恢复抄读，或已归入其他原因。",
    "Ihre Zähler wurden wieder abgelesen oder zählen inzwischen zu einer anderen Ursache.",
  ],

  // its meters
  meter: ["Meter", "热表", "Zähler"],
  place: ["Location", "位置", "Ort"],
  reason: ["Reason", "原因", "Grund"],
  day: ["Last 24 hours", "最近 24 小时", "Letzte 24 Stunden"],
  since: ["Silent since", "缺抄开始", "Stumm seit"],
  notSaid: ["unknown", "未知", "unbekannt"],
  more: (n: number) => [`Show more (${number(n)} remaining)`, `继续显示其余 ${number(n)} 块`, `Mehr zeigen (noch ${number(n)})`],
  noneDue: [
    "None of its meters was due since then, so no reading is missing yet.",
    "此后尚无热表到抄读时间，因此还没有缺抄。",
    "Seitdem war keiner ihrer Zähler fällig, also fehlt noch keine Ablesung.",
  ],
  noMeters: ["The list of these meters is not available.", "目前不知道是哪些热表。", "Die Liste dieser Zähler ist nicht verfügbar."],

  // asking them again
  again: (n: number) => [
    `Read ${n === 1 ? "it" : number(n)} again now`,
    `立即重抄 ${number(n)} 块`,
    n === 1 ? "Jetzt erneut ablesen" : `${number(n)} jetzt erneut ablesen`,
  ],
  againTitle: (n: number) => [
    `Read ${counted(n, "meter")} again?`,
    `重抄 ${number(n)} 块热表？`,
    `${counted(n, "Zähler", "Zähler")} erneut ablesen?`,
  ],
  againText: [
    "Each is read once, without delaying scheduled readings.",
    "每块热表抄读一次，不影响正常抄表。",
    "Jeder wird einmal abgelesen, ohne geplante Ablesungen zu verzögern.",
  ],
  againFirst: (n: number) => [
    `Only the first ${number(n)} are read.`,
    `先抄前 ${number(n)} 块。`,
    `Nur die ersten ${number(n)} werden abgelesen.`,
  ],
  meters: ["Meters", "热表", "Zähler"],
  unsuited: ["Cannot be read now", "无法立即抄读", "Jetzt nicht ablesbar"],
  leave: ["Cancel", "不重抄", "Abbrechen"],
  askedNow: (n: number, link: (text: string) => ComponentChildren) => [
    <>
      {counted(n, "read")} requested; {link("Commands")} shows the results.
    </>,
    <>
      已向 {number(n)} 块热表发送指令，结果见{link("指令")}。
    </>,
    <>{counted(n, "Ablesung", "Ablesungen")} angefordert; die Ergebnisse stehen unter {link("Befehle")}.</>,
  ],

  // what was heard
  looking: ["Loading the last response…", "正在查找收到的报文…", "Letzte Antwort wird geladen…"],
  heard: (at: string) => [`Received at ${at}`, `收到于 ${at}`, `Empfangen am ${at}`],
  heardBy: (node: string, line: string, bytes: number) => [
    `by ${node} on ${line}, ${counted(bytes, "byte")}`,
    `节点 ${node}，线路 ${line}，${number(bytes)} 字节`,
    `von ${node} an ${line}, ${counted(bytes, "Byte", "Bytes")}`,
  ],
  saysItIs: (identity: string) => [`The response is from ${identity}`, `应答来自 ${identity}`, `Die Antwort stammt von ${identity}`],
  itsMeter: (does: string) => [`The meter ${does}`, `热表${does}`, `Der Zähler ${does}`],
  nothingHeard: ["No response from this meter is stored.", "没有保存该热表的报文。", "Von diesem Zähler ist keine Antwort gespeichert."],
  copy: ["Copy bytes", "复制报文", "Bytes kopieren"],
  copied: ["Copied", "已复制", "Kopiert"],
  listen: ["Trace the line", "监听线路", "Linie mitlesen"],
  openMeter: ["Open the meter", "查看热表", "Zum Zähler"],

  // spans
  missedSlots: (n: number, of: number) => [
    n ? `${number(n)} of ${number(of)} due readings were missed` : `All ${number(of)} due readings were received`,
    n ? `应抄 ${number(of)} 次，缺抄 ${number(n)} 次` : `应抄 ${number(of)} 次，全部抄到`,
    n ? `${number(n)} von ${number(of)} fälligen Ablesungen wurden verpasst` : `Alle ${number(of)} fälligen Ablesungen sind eingegangen`,
  ],
  line: ["Line", "线路", "Linie"],
  slots: ["Missed", "缺抄次数", "Verpasst"],
  first: ["First", "首次", "Zuerst"],
  lastOne: ["Last", "最近", "Zuletzt"],
  lastRead: ["Last read", "最后抄到", "Zuletzt abgelesen"],
  never: ["never", "从未", "nie"],
  removed: ["removed", "已删除", "entfernt"],
  nextPage: ["Show more", "继续显示", "Mehr zeigen"],

  // nothing is missing
  goodTitle: ["Nothing is missing", "没有缺抄", "Nichts fehlt"],
  good: (n: number) => [
    `${counted(n, "meter was", "meters were")} due, and ${n === 1 ? "its" : "each one's"} last reading has come.`,
    `应抄的 ${number(n)} 块热表最近一次均已抄到。`,
    n === 1 ? "Der fällige Zähler wurde zum letzten Termin abgelesen." : `Alle ${number(n)} fälligen Zähler wurden zum letzten Termin abgelesen.`,
  ],
  unknownYet: [
    "No meter has been due since the cluster began to count, at its start or at the last change of leader.",
    "自集群启动或上次主节点变更以来，尚无热表到抄读时间。",
    "Seit dem Start des Clusters oder dem letzten Leader-Wechsel war noch kein Zähler fällig.",
  ],
  goodArea: ["No meter of your area is silent.", "您的区域内没有缺抄的热表。", "Kein Zähler Ihres Bereichs ist stumm."],
  goodNext: ["Show the last 7 days", "查看最近 7 天", "Letzte 7 Tage zeigen"],
  goodSpan: ["Every due reading was received.", "应抄的读数全部抄到。", "Jede fällige Ablesung ist eingegangen."],
  noneTitle: ["No meters yet", "还没有热表", "Noch keine Zähler"],
  noneText: [
    "Missing readings appear here once there are meters.",
    "导入热表后，缺抄情况会显示在这里。",
    "Fehlende Ablesungen erscheinen hier, sobald es Zähler gibt.",
  ],
  import: ["Import meters", "导入热表", "Zähler importieren"],
  unknownTitle: ["Not known yet", "暂时未知", "Noch nicht bekannt"],
});
