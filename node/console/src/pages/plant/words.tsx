import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Plant", "热网", "Anlage"],
  whole: ["Whole plant", "整个热网", "Ganze Anlage"],
  filter: ["Filter locations", "筛选下列位置", "Orte filtern"],
  back: ["All locations", "全部位置", "Alle Orte"],

  // the answer
  silent: (silent: number, of: number) => [
    `${number(silent)} of ${counted(of, "meter")} ${silent === 1 ? "was" : "were"} not read.`,
    `${number(of)} 块热表中 ${number(silent)} 块缺抄。`,
    `${number(silent)} von ${counted(of, "Zähler", "Zählern")} ${silent === 1 ? "wurde" : "wurden"} nicht abgelesen.`,
  ],
  allIn: (place: string) => [`All of them are in ${place}.`, `全部位于${place}。`, `Alle liegen in ${place}.`],
  fine: (n: number) => [
    n === 1 ? "Its meter is not silent." : `None of its ${number(n)} meters is silent.`,
    `${number(n)} 块热表均无缺抄。`,
    n === 1 ? "Der Zähler hier ist nicht stumm." : `Keiner der ${number(n)} Zähler hier ist stumm.`,
  ],

  // empty
  emptyTitle: ["No meters yet", "还没有热表", "Noch keine Zähler"],
  emptyFind: ["Find meters", "搜索热表", "Zähler suchen"],
  emptyText: [
    "Locations are labels of meters and lines, such as station and building. They appear here with the first import.",
    "位置来自热表和线路的标签，例如换热站和楼栋。导入后会显示在这里。",
    "Orte sind Labels von Zählern und Linien, etwa Station und Gebäude. Sie erscheinen hier mit dem ersten Import.",
  ],
  import: ["Import meters", "导入热表", "Zähler importieren"],
  nobodyTitle: ["No meters here", "这里没有热表", "Hier gibt es keine Zähler"],
  nobodyText: [
    "No meter has these labels. The location may have been renamed.",
    "没有热表带有这些标签，位置可能已改名。",
    "Kein Zähler hat diese Labels. Vielleicht wurde der Ort umbenannt.",
  ],

  // places
  places: ["Locations", "位置", "Orte"],
  place: ["Location", "位置", "Ort"],
  lines: ["Lines", "线路", "Linien"],
  meters: ["Meters", "热表", "Zähler"],
  notRead: ["Not read", "缺抄", "Nicht abgelesen"],
  unplaced: ["No place yet", "尚未设置位置", "Noch ohne Ort"],
  without: (level: string) => [`No ${level.toLowerCase()}`, `未设置${level}`, `Ohne ${level}`],
  round: ["Plan a round", "安排巡检", "Rundgang planen"],
  since: ["Since", "开始时间", "Seit"],

  // meters
  meter: ["Meter", "热表", "Zähler"],
  where: ["Location", "位置", "Ort"],
  value: ["Last value", "最新值", "Letzter Wert"],
  state: ["State", "状态", "Zustand"],
  readAt: (at: string) => [`read at ${at}`, `抄读于 ${at}`, `abgelesen am ${at}`],
  byHand: ["read by hand", "人工抄表", "von Hand abgelesen"],
  disabled: ["disabled", "已停用", "deaktiviert"],
  notYet: ["not read yet", "尚未抄读", "noch nicht abgelesen"],
  sinceWhen: (what: string, at: string) => [`${what}, since ${at}`, `${what}，自 ${at} 起`, `${what}, seit ${at}`],
  most: (n: number) => [`These are the first ${number(n)}: see all`, `仅显示前 ${number(n)} 块，查看全部`, `Das sind die ersten ${number(n)}: alle anzeigen`],

  // the last days
  countWeek: ["Count the last seven days", "统计最近 7 天", "Letzte sieben Tage zählen"],
  counting: ["Counting…", "数据库正在统计…", "Wird gezählt…"],
  noneDue: ["No reading was due in these days.", "这几天没有应抄的读数。", "An diesen Tagen war keine Ablesung fällig."],
  week: ["Last seven days", "最近七天", "Letzte sieben Tage"],
  day: ["Day", "日期", "Tag"],
  soFar: (day: string) => [`${day}, so far`, `${day}（截至目前）`, `${day}, bisher`],
  due: ["Due", "应抄", "Fällig"],
  inTime: ["On time", "按时", "Pünktlich"],
  late: ["Late", "延迟", "Verspätet"],
  filled: ["Backfilled", "补抄", "Nachgeholt"],
  missing: ["Missing", "缺抄", "Fehlend"],
  share: ["Read rate", "抄见率", "Ablesequote"],

  // reading all
  readAll: ["Read all now", "全部立即抄读", "Alle jetzt ablesen"],
  commands: ["Commands…", "指令…", "Befehle…"],
  readTitle: (n: number) => [
    `Read ${counted(n, "meter")} now?`,
    `立即抄读 ${number(n)} 块热表？`,
    `${counted(n, "Zähler", "Zähler")} jetzt ablesen?`,
  ],
  readText: [
    "While readings are due, this takes at most half of a line's time.",
    "有计划抄读时，最多占用线路一半的时间。",
    "Solange Ablesungen fällig sind, belegt das höchstens die halbe Zeit einer Linie.",
  ],
  leave: ["Cancel", "取消", "Abbrechen"],
  readAct: (n: number) => [`Read ${counted(n, "meter")}`, `抄读 ${number(n)} 块热表`, `${counted(n, "Zähler", "Zähler")} ablesen`],
  unsuited: ["Not supported", "不支持", "Nicht unterstützt"],
});
