import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Plant", "热网"],
  whole: ["Whole plant", "整个热网"],
  filter: ["Filter locations", "筛选下列位置"],
  back: ["All locations", "全部位置"],

  // the answer
  silent: (silent: number, of: number) => [
    `${number(silent)} of ${counted(of, "meter")} ${silent === 1 ? "was" : "were"} not read.`,
    `${number(of)} 块热表中 ${number(silent)} 块缺抄。`,
  ],
  allIn: (place: string) => [`All of them are in ${place}.`, `全部位于${place}。`],
  fine: (n: number) => [n === 1 ? "Its meter is not silent." : `None of its ${number(n)} meters is silent.`, `${number(n)} 块热表均无缺抄。`],

  // empty
  emptyTitle: ["No meters yet", "还没有热表"],
  emptyFind: ["Find meters", "搜索热表"],
  emptyText: [
    "Locations are labels of meters and lines, such as station and building. They appear here with the first import.",
    "位置来自热表和线路的标签，例如换热站和楼栋。导入后会显示在这里。",
  ],
  import: ["Import meters", "导入热表"],
  nobodyTitle: ["No meters here", "这里没有热表"],
  nobodyText: ["No meter has these labels. The location may have been renamed.", "没有热表带有这些标签，位置可能已改名。"],

  // places
  places: ["Locations", "位置"],
  place: ["Location", "位置"],
  lines: ["Lines", "线路"],
  meters: ["Meters", "热表"],
  notRead: ["Not read", "缺抄"],
  since: ["Since", "开始时间"],

  // a house
  house: ["Building view", "楼栋立面"],
  others: ["Other meters", "其他热表"],
  isRead: ["read", "已抄到"],
  withPower: [", with its power in kW", "，数字为功率（kW）"],
  isNot: ["not read", "缺抄"],
  silentSince: (at: string) => [`silent since ${at}`, `自 ${at} 起无应答`],
  drawn: (flats: number, power: string) => [`${counted(flats, "flat")}: ${power} kW now`, `${number(flats)} 户当前共 ${power} kW`],

  // meters
  meter: ["Meter", "热表"],
  where: ["Location", "位置"],
  power: ["Power", "功率"],
  state: ["State", "状态"],
  readAt: (at: string) => [`read at ${at}`, `抄读于 ${at}`],
  notYet: ["not read yet", "尚未抄读"],
  sinceWhen: (what: string, at: string) => [`${what}, since ${at}`, `${what}，自 ${at} 起`],
  most: (n: number) => [`Only the first ${number(n)} meters are here. Search finds all by name.`, `仅显示前 ${number(n)} 块热表，其余可按名称搜索。`],

  // the last days
  countWeek: ["Count the last seven days", "统计最近 7 天"],
  counting: ["Counting…", "数据库正在统计…"],
  noneDue: ["No reading was due in these days.", "这几天没有应抄的读数。"],
  week: ["Last seven days", "最近七天"],
  day: ["Day", "日期"],
  soFar: (day: string) => [`${day}, so far`, `${day}（截至目前）`],
  due: ["Due", "应抄"],
  inTime: ["On time", "按时"],
  late: ["Late", "延迟"],
  filled: ["Backfilled", "补抄"],
  missing: ["Missing", "缺抄"],
  share: ["Read rate", "抄见率"],

  // reading all
  readAll: ["Read all now", "全部立即抄读"],
  commands: ["Commands…", "指令…"],
  readTitle: (n: number) => [`Read ${counted(n, "meter")} now?`, `立即抄读 ${number(n)} 块热表？`],
  readText: ["While readings are due, this takes at most half of a line's time.", "有计划抄读时，最多占用线路一半的时间。"],
  leave: ["Cancel", "取消"],
  readAct: (n: number) => [`Read ${counted(n, "meter")}`, `抄读 ${number(n)} 块热表`],
  unsuited: ["Not supported", "不支持"],
});
