import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Reports", "报表"],
  what: ["Report", "报表类型"],
  bill: ["Bill", "用量结算"],
  readings: ["Readings", "抄读明细"],
  billText: ["Consumption per meter, from the start of the first day to the end of the last", "每块热表从起始日零点到截止日结束的用量"],
  billHas: [
    "The bill lists every meter with its register at the start and the end, and marks the rows to check.",
    "结算表列出每块热表的期初读数、期末读数和用量，并标出需要核对的行。",
  ],
  readingsText: ["All readings of a period, as a file for spreadsheets and other programs", "一段时间内的全部读数，可用于电子表格和其他程序"],

  // what is asked for
  first: ["First day", "起始日"],
  last: ["Last day", "截止日"],
  which: ["Meters; empty: all", "选择热表；留空为全部"],
  counter: ["Quantity", "项目"],
  unit: ["Unit", "单位"],
  by: ["Sum by", "汇总方式"],
  noGroups: ["No sums", "不汇总"],
  household: ["Household", "住户"],
  building: ["Building", "楼栋"],
  community: ["Community", "小区"],
  station: ["Station", "换热站"],
  account: ["Account", "户号"],
  line: ["Line", "线路"],
  make: ["Calculate bill", "生成结算"],
  lastMonth: ["Last month", "上月"],
  thisMonth: ["This month, until yesterday", "本月至昨日"],
  wrongDays: ["The first day is after the last one.", "起始日晚于截止日。"],
  notOver: ["The last day is not over.", "截止日尚未结束。"],

  // while it is made
  making: (done: number, total: number) => [
    total ? `${number(done)} of ${number(total)} meters` : "Starting…",
    total ? `已完成 ${number(done)} / ${number(total)} 块` : "正在开始…",
  ],
  progress: ["Progress", "进度"],
  cut: ["The node stopped before the end. Try again.", "节点在完成前停止，请重新生成。"],

  // the bill
  sum: (used: string) => [`${used} used`, `合计 ${used}`],
  count: (rows: number) => [counted(rows, "row"), `共 ${number(rows)} 行`],
  comma: [", ", "，"],
  check: (n: number) => [n === 1 ? "one to check" : `${number(n)} to check`, `${number(n)} 行需核对`],
  held: (n: number) => [`${number(n)} held for review`, `${number(n)} 行待复核`],
  noValue: (n: number) => [`${number(n)} without a value`, `${number(n)} 行没有数值`],
  shown: ["Rows", "显示"],
  each: ["Each meter", "每块热表"],
  toCheck: (n: number) => [`To check, ${number(n)}`, `需核对 ${number(n)}`],
  sums: ["Sums", "汇总"],
  download: ["Download CSV", "下载 CSV"],
  group: ["Group", "分组"],
  used: ["Used", "用量"],
  meters: ["Rows", "行数"],
  checkColumn: ["To check", "需核对"],
  heldColumn: ["Held", "待复核"],
  none: ["none", "无"],
  more: (n: number) => [`Show more (${number(n)} remaining)`, `继续显示其余 ${number(n)} 行`],
  nothing: ["No meter was selected, or none existed in this period.", "没有选中热表，或该时间段内没有热表。"],

  // readings as a file
  missed: ["Include missed slots, with the reason", "包括缺抄记录及原因"],
  save: ["Download CSV", "下载 CSV"],
  stop: ["Stop", "停止"],
  rows: (n: number, about: number) => [
    about > n ? `${number(n)} of about ${number(about)} rows` : `${number(n)} rows`,
    about > n ? `约 ${number(about)} 行，已取 ${number(n)} 行` : `${number(n)} 行`,
  ],
  saved: (n: number) => [`Saved: ${counted(n, "row")}`, `已保存 ${number(n)} 行`],
  tooMany: (about: number) => [
    `About ${number(about)} rows are too many for a browser. The command line writes them:`,
    `约 ${number(about)} 行，超出浏览器的处理能力。请使用命令行：`,
  ],
});
