import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Reports", "报表", "Berichte"],
  what: ["Report", "报表类型", "Bericht"],
  bill: ["Consumption", "用量", "Verbrauch"],
  readings: ["Readings", "抄读明细", "Ablesungen"],
  billText: [
    "Consumption per meter, from the start of the first day to the end of the last",
    "每块热表从起始日零点到截止日结束的用量",
    "Verbrauch je Zähler, vom Beginn des ersten bis zum Ende des letzten Tages",
  ],
  billHas: [
    "The report lists every meter with its register at the start and the end, and marks the rows to check.",
    "报表列出每块热表的期初读数、期末读数和用量，并标出需要核对的行。",
    "Die Aufstellung nennt jeden Zähler mit Anfangs- und Endstand und markiert die zu prüfenden Zeilen.",
  ],
  readingsText: [
    "All readings of a period, as a file for spreadsheets and other programs",
    "一段时间内的全部读数，可用于电子表格和其他程序",
    "Alle Ablesungen eines Zeitraums, als Datei für Tabellenkalkulationen und andere Programme",
  ],

  rate: ["Read rate", "抄见率", "Ablesequote"],
  rateText: ["How many of the due readings were received", "应抄的读数中抄到了多少", "Wie viele der fälligen Ablesungen eingegangen sind"],

  // the daily report
  daily: ["Daily report", "日报", "Tagesbericht"],
  dailyText: [
    "A day's read rate by region, model and line, and the meters that were not read",
    "某一天按区域、型号和线路统计的抄见率，以及未抄到的表",
    "Die Ablesequote eines Tages je Region, Modell und Linie, und die nicht abgelesenen Zähler",
  ],
  day: ["Day", "日期", "Tag"],
  html: ["Download HTML", "下载 HTML", "HTML herunterladen"],
  dailyFiles: [
    "The HTML file is for reading, printing and mailing, with the worst 200 rows of each table. The XLSX file has all rows.",
    "HTML 文件便于阅读、打印和发送，每张表只列最差的 200 行；XLSX 文件包含全部行。",
    "Die HTML-Datei ist zum Lesen, Drucken und Versenden, mit den 200 schlechtesten Zeilen jeder Tabelle. Die XLSX-Datei hat alle Zeilen.",
  ],

  // flagged readings
  flagged: ["Flagged", "可疑读数", "Auffällig"],
  flaggedText: [
    "Readings with a quality flag, and rejected responses, the newest first",
    "带质量标志的读数和被拒收的应答，最新的在前",
    "Ablesungen mit Qualitätshinweis und abgelehnte Antworten, die neuesten zuerst",
  ],
  flag: ["Quality flag", "质量标志", "Qualitätshinweis"],
  anyFlag: ["all that raise doubt", "全部可疑标志", "alle, die Zweifel wecken"],
  find: ["Show readings", "查询读数", "Ablesungen zeigen"],
  meter: ["Meter", "热表", "Zähler"],
  slot: ["Time", "时间", "Zeit"],
  register: ["Reading", "读数", "Stand"],
  rejected: (why: string) => [`rejected: ${why}`, `已拒收：${why}`, `abgelehnt: ${why}`],
  noFlagged: ["No such reading in this period", "此期间没有这样的读数", "Keine solche Ablesung in diesem Zeitraum"],
  archived: [
    "Archived days are searched only if you choose a place.",
    "只有选定范围后，才会查询已归档的日期。",
    "Archivierte Tage werden nur durchsucht, wenn Sie einen Ort wählen.",
  ],
  older: ["Show older ones", "显示更早的", "Ältere zeigen"],
  newestOnly: (n: number) => [
    `These are the newest ${number(n)}. For others, choose a place, a flag or an earlier last day.`,
    `仅显示最新的 ${number(n)} 条。如需其他读数，请选择范围、标志或更早的截止日。`,
    `Dies sind die neuesten ${number(n)}. Für weitere wählen Sie einen Ort, einen Hinweis oder einen früheren letzten Tag.`,
  ],

  // what is asked for
  first: ["First day", "起始日", "Erster Tag"],
  last: ["Last day", "截止日", "Letzter Tag"],
  which: ["Meters", "范围", "Zähler"],
  counter: ["Quantity", "项目", "Messgröße"],
  unit: ["Unit", "单位", "Einheit"],
  by: ["Sum by", "汇总方式", "Summieren nach"],
  noGroups: ["No sums", "不汇总", "Keine Summen"],
  household: ["Household", "住户", "Nutzeinheit"],
  building: ["Building", "楼栋", "Gebäude"],
  community: ["Community", "小区", "Liegenschaft"],
  region: ["Region", "区域", "Region"],
  station: ["Station", "换热站", "Station"],
  account: ["Account", "户号", "Konto"],
  line: ["Line", "线路", "Linie"],
  make: ["Calculate consumption", "计算用量", "Verbrauch berechnen"],
  lastMonth: ["Last month", "上月", "Vormonat"],
  thisMonth: ["This month, until yesterday", "本月至昨日", "Dieser Monat, bis gestern"],
  wrongDays: ["The first day is after the last one.", "起始日晚于截止日。", "Der erste Tag liegt nach dem letzten."],
  notOver: ["The last day is not over.", "截止日尚未结束。", "Der letzte Tag ist noch nicht vorbei."],

  // while it is made
  making: (done: number, total: number) => [
    total ? `${number(done)} of ${number(total)} meters` : "Starting…",
    total ? `已完成 ${number(done)} / ${number(total)} 块` : "正在开始…",
    total ? `${number(done)} von ${number(total)} Zählern` : "Startet…",
  ],
  progress: ["Progress", "进度", "Fortschritt"],
  cut: ["The node stopped before the end. Try again.", "节点在完成前停止，请重新生成。", "Der Knoten hat vorzeitig abgebrochen. Versuchen Sie es erneut."],

  // the consumption
  sum: (used: string) => [`${used} used`, `合计 ${used}`, `${used} verbraucht`],
  mainMeters: [
    "In sums, a main meter counts in place of the homes below it, so they include the building's losses. This report has no money: that is in a billing run.",
    "汇总时以总表代替其下各户的热表，因此包含楼栋损耗。本报表不含金额，金额见结算批次。",
    "In Summen zählt ein Hauptzähler anstelle seiner Wohnungen; sie enthalten also die Verluste des Gebäudes. Beträge stehen nicht hier, sondern im Abrechnungslauf.",
  ],
  count: (rows: number) => [counted(rows, "row"), `共 ${number(rows)} 行`, counted(rows, "Zeile", "Zeilen")],
  comma: [", ", "，", ", "],
  check: (n: number) => [n === 1 ? "one to check" : `${number(n)} to check`, `${number(n)} 行需核对`, `${number(n)} zu prüfen`],
  held: (n: number) => [`${number(n)} held for review`, `${number(n)} 行待复核`, `${number(n)} in Prüfung`],
  noValue: (n: number) => [`${number(n)} without a value`, `${number(n)} 行没有数值`, `${number(n)} ohne Wert`],
  shown: ["Rows", "显示", "Zeilen"],
  each: ["Each meter", "每块热表", "Jeder Zähler"],
  toCheck: (n: number) => [`To check, ${number(n)}`, `需核对 ${number(n)}`, `Zu prüfen, ${number(n)}`],
  sums: ["Sums", "汇总", "Summen"],
  workbook: ["Download XLSX", "下载 XLSX", "XLSX herunterladen"],
  download: ["Download CSV", "下载 CSV", "CSV herunterladen"],
  group: ["Group", "分组", "Gruppe"],
  used: ["Used", "用量", "Verbrauch"],
  meters: ["Rows", "行数", "Zeilen"],
  checkColumn: ["To check", "需核对", "Zu prüfen"],
  heldColumn: ["Held", "待复核", "In Prüfung"],
  none: ["none", "无", "keiner"],
  more: (n: number) => [`Show more (${number(n)} remaining)`, `继续显示其余 ${number(n)} 行`, `Mehr zeigen (noch ${number(n)})`],
  nothing: [
    "No meter was selected, or none existed in this period.",
    "没有选中热表，或该时间段内没有热表。",
    "Kein Zähler wurde ausgewählt, oder es gab in diesem Zeitraum keinen.",
  ],

  // readings as a file
  missed: ["Include missed slots, with the reason", "包括缺抄记录及原因", "Verpasste Termine mit Grund aufnehmen"],
  save: ["Download CSV", "下载 CSV", "CSV herunterladen"],
  parquet: ["Download Parquet", "下载 Parquet", "Parquet herunterladen"],
  limits: [
    "Any number of rows as CSV, up to 250,000 as XLSX, and 5,000,000 as Parquet, a format for data analysis.",
    "CSV 不限行数，XLSX 最多 250,000 行，用于数据分析的 Parquet 最多 5,000,000 行。",
    "Beliebig viele Zeilen als CSV, bis 250.000 als XLSX und 5.000.000 als Parquet, einem Format für Datenanalysen.",
  ],
  stop: ["Stop", "停止", "Stopp"],
});
