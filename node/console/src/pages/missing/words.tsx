import type { ComponentChildren } from "preact";
import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Missing readings", "缺抄热表"],
  answer: (n: number, of: number) => [
    `${number(n)} of ${number(of)} meters, each counted once, under its root cause`,
    `共 ${number(of)} 块热表，缺抄 ${number(n)} 块；每块只计入一个原因`,
  ],
  noneYet: ["No reading is missing yet", "目前没有缺抄"],
  span: ["Time range", "时间范围"],
  last: ["Last reading", "最近一次"],
  today: ["Since midnight", "今日"],
  week: ["7 days", "7 天"],
  export: ["Export", "导出"],

  // the causes
  causes: ["Causes", "原因"],
  all: ["All causes", "全部原因"],
  noneOf: ["none", "无"],
  nodes: ["Nodes", "节点"],
  gateways: ["Gateways", "网关"],
  lines: ["Lines", "线路"],
  buildings: ["Buildings", "楼栋"],
  single: ["Individual meters", "个别热表"],
  decoding: ["Decoding", "解析"],
  others: ["Others", "其他"],

  // what is known of one
  nodeText: ["The node reads none of these meters. No other node can take over its lines until it releases them.", "该节点抄不到这些热表。在它释放线路之前，其他节点不能接管。"],
  gatewayText: ["All lines of the gateway are down, so none of its meters was polled.", "该网关的所有线路均不通，因此未向其热表发送请求。"],
  ownerText: ["A line without an owner is not read. No running node is eligible, or it has not been assigned yet.", "没有归属节点的线路不会抄读：没有可用节点，或尚未分配。"],
  busText: ["The line is open, but no meter responds.", "线路已打开，但没有任何热表应答。"],
  lineText: ["The line is down, so its meters were not polled.", "线路不通，因此未向其热表发送请求。"],
  buildingText: ["No meter in the building responds. Others on the same line do, so the line, its gateway and its node are working.", "整栋楼无应答，而同线其他热表正常：线路、网关和节点都没有问题。"],
  singleText: ["Other meters on the same lines respond. Silent meters are polled less often, but always for daily values.", "同线的其他热表应答正常。无应答的热表会减少抄读，但日冻结时仍会抄读。"],
  refusedText: ["The meter responds, but refuses to send its data.", "热表应答，但拒绝提供数据。"],
  otherText: ["The response has another serial number, so it is not stored for this meter. The raw response is shown.", "应答中的表号不符，因此不记入该表。下面是收到的报文。"],
  unknownText: ["The response is complete, but does not match the profile. The raw response is shown.", "应答完整，但与型号配置不符。下面是收到的报文。"],
  brokenText: ["The response is corrupt. The last attempt is shown.", "收到了数据，但无法读取。下面是最后一次收到的报文。"],
  "not-heard": ["No gateway has passed on a message of these radio meters.", "没有网关转发这些无线热表的报文。"],
  "gateway-silent": ["The gateways that hear these radio meters deliver nothing.", "接收这些无线热表的网关已中断上报。"],
  "no-key": ["Their messages arrive encrypted, and there is no key for them.", "收到了加密报文，但没有对应的密钥。"],
  "wrong-key": ["Their messages arrive encrypted, and none of their keys fits.", "收到了加密报文，但现有密钥均不匹配。"],
  "format-unknown": ["Only compact telegrams have arrived. It takes a full one to read them.", "只收到了精简报文，需要一条完整报文才能解析。"],
  "clear-text": ["Their messages are refused because they are not encrypted.", "报文未加密，已被拒收。"],
  replayed: ["Their messages are refused because they repeat earlier ones.", "报文是以前报文的重放，已被拒收。"],
  toRadio: ["Open Radio", "打开“无线”页"],
  restText: ["Only the number of these meters is known.", "这些热表只有总数，没有明细。"],
  over: ["This cause has cleared", "该原因已消除"],
  overText: ["Its meters were read again, or are counted under another cause by now.", "其热表已恢复抄读，或已归入其他原因。"],

  // its meters
  meter: ["Meter", "热表"],
  place: ["Location", "位置"],
  reason: ["Reason", "原因"],
  day: ["Last 24 hours", "最近 24 小时"],
  since: ["Silent since", "缺抄开始"],
  notSaid: ["unknown", "未知"],
  more: (n: number) => [`Show more (${number(n)} remaining)`, `继续显示其余 ${number(n)} 块`],
  noneDue: ["None of its meters was due since then, so no reading is missing yet.", "此后尚无热表到抄读时间，因此还没有缺抄。"],
  noMeters: ["The list of these meters is not available.", "目前不知道是哪些热表。"],

  // asking them again
  again: (n: number) => [`Read ${n === 1 ? "it" : number(n)} again now`, `立即重抄 ${number(n)} 块`],
  againTitle: (n: number) => [`Read ${counted(n, "meter")} again?`, `重抄 ${number(n)} 块热表？`],
  againText: ["Each is read once, without delaying scheduled readings.", "每块热表抄读一次，不影响正常抄表。"],
  againFirst: (n: number) => [`Only the first ${number(n)} are read.`, `先抄前 ${number(n)} 块。`],
  meters: ["Meters", "热表"],
  unsuited: ["Cannot be read now", "无法立即抄读"],
  leave: ["Cancel", "不重抄"],
  askedNow: (n: number, link: (text: string) => ComponentChildren) => [
    <>
      {counted(n, "read")} requested; {link("Commands")} shows the results.
    </>,
    <>
      已向 {number(n)} 块热表发送指令，结果见{link("指令")}。
    </>,
  ],

  // what was heard
  looking: ["Loading the last response…", "正在查找收到的报文…"],
  heard: (at: string) => [`Received at ${at}`, `收到于 ${at}`],
  heardBy: (node: string, line: string, bytes: number) => [
    `by ${node} on ${line}, ${counted(bytes, "byte")}`,
    `节点 ${node}，线路 ${line}，${number(bytes)} 字节`,
  ],
  saysItIs: (identity: string) => [`The response is from ${identity}`, `应答来自 ${identity}`],
  itsMeter: (does: string) => [`The meter ${does}`, `热表${does}`],
  nothingHeard: ["No response from this meter is stored.", "没有保存该热表的报文。"],
  copy: ["Copy bytes", "复制报文"],
  copied: ["Copied", "已复制"],
  listen: ["Trace the line", "监听线路"],
  openMeter: ["Open the meter", "查看热表"],

  // spans
  missedSlots: (n: number, of: number) => [
    n ? `${number(n)} of ${number(of)} due readings were missed` : `All ${number(of)} due readings were received`,
    n ? `应抄 ${number(of)} 次，缺抄 ${number(n)} 次` : `应抄 ${number(of)} 次，全部抄到`,
  ],
  line: ["Line", "线路"],
  slots: ["Missed", "缺抄次数"],
  first: ["First", "首次"],
  lastOne: ["Last", "最近"],
  lastRead: ["Last read", "最后抄到"],
  never: ["never", "从未"],
  removed: ["removed", "已删除"],
  nextPage: ["Show more", "继续显示"],

  // nothing is missing
  goodTitle: ["Nothing is missing", "没有缺抄"],
  good: (n: number) => [
    n === 1 ? "The meter was read when it was last due." : `All ${number(n)} meters were read when they were last due.`,
    `${number(n)} 块热表最近一次均已抄到。`,
  ],
  goodArea: ["No meter of your area is silent.", "您的区域内没有缺抄的热表。"],
  goodNext: ["Show the last 7 days", "查看最近 7 天"],
  goodSpan: ["Every due reading was received.", "应抄的读数全部抄到。"],
  noneTitle: ["No meters yet", "还没有热表"],
  noneText: ["Missing readings appear here once there are meters.", "导入热表后，缺抄情况会显示在这里。"],
  import: ["Import meters", "导入热表"],
  pushingTitle: ["No meter is polled", "没有轮询的热表"],
  pushing: [
    "Readings of radio meters count as missing once their interval is over: see Today or the last 7 days.",
    "无线热表的读数在抄读周期结束后才计为缺抄，请查看今日或最近 7 天。",
  ],
  pushingNext: ["Show today", "查看今日"],
  unknownTitle: ["Not known yet", "暂时未知"],
  unknownYet: ["The nodes are recounting after a leader change. This takes a few seconds.", "主节点变更后正在重新统计，需要几秒钟。"],
});
