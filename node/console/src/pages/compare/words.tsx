import { words } from "../../language/words";

export const w = words({
  title: ["Compare", "对比", "Vergleich"],
  begin: [
    "Choose up to eight meters or places, to see them in one chart and beside the year before.",
    "最多选择八个热表或位置，在同一张图中对比，也可与去年同期对比。",
    "Wählen Sie bis zu acht Zähler oder Orte, um sie in einem Diagramm und neben dem Vorjahr zu sehen.",
  ],

  // subjects
  chosen: ["Compared meters and places", "对比的热表和位置", "Verglichene Zähler und Orte"],
  add: ["Add a meter or a place", "添加热表或位置", "Zähler oder Ort hinzufügen"],
  remove: (name: string) => [`Remove ${name}`, `移除 ${name}`, `${name} entfernen`],
  full: (most: number) => [
    `A chart has room for ${most}. Remove one to add another.`,
    `一张图最多 ${most} 个，请先移除一个再添加。`,
    `Ein Diagramm hat Platz für ${most}. Entfernen Sie einen, um einen anderen hinzuzufügen.`,
  ],
  nothing: ["No other meter or place has these words.", "没有其他匹配的热表或位置。", "Kein weiterer Zähler oder Ort passt dazu."],

  // options
  quantity: ["Quantity", "对比项", "Größe"],
  step: ["Step", "步长", "Schrittweite"],
  hour: ["Hours", "按小时", "Stunden"],
  day: ["Days", "按日", "Tage"],
  month: ["Months", "按月", "Monate"],
  yearBefore: ["Year before", "去年同期", "Vorjahr"],

  // results
  chart: (title: string) => [`${title}. The table below has the values.`, `${title}。数值见下表。`, `${title}. Die Werte stehen in der Tabelle darunter.`],
  noValues: [
    "There are no values in this period. Choose another period or quantity. A day has its figures once it is over; meters also have today's hours.",
    "此期间没有数据，请更换时间范围或对比项。每天的数据在当天结束后生成；热表还可按小时查看今天的数据。",
    "In diesem Zeitraum gibt es keine Werte. Wählen Sie einen anderen Zeitraum oder eine andere Größe. Tageswerte gibt es nach Tagesende; Zähler haben auch die Stunden von heute.",
  ],
  removeIt: ["Remove it above to see the others.", "请在上方将其移除，即可查看其余各项。", "Entfernen Sie den Eintrag oben, um die übrigen zu sehen."],
  noEarlier: ["There are no values of the year before.", "去年同期没有数据。", "Aus dem Vorjahr gibt es keine Werte."],
  subject: ["Meter or place", "热表或位置", "Zähler oder Ort"],
  sum: ["Total", "合计", "Summe"],
  mean: ["Mean", "平均", "Mittel"],
  change: ["Change", "同比", "Änderung"],
  estimated: (share: string) => [`${share} estimated`, `估算占 ${share}`, `${share} geschätzt`],
  partial: [
    "* Not all of its days or hours are counted. In the chart, the sum of such a month stands apart as a hollow mark.",
    "* 未包含全部日期或小时。图中这类月份的合计以空心标记单独显示。",
    "* Nicht alle Tage oder Stunden sind enthalten. Im Diagramm steht die Summe eines solchen Monats einzeln, als hohle Marke.",
  ],
  paired: [
    "The change counts only the days or hours that have a value in both years.",
    "同比只计入两年都有数据的日期或小时。",
    "Die Änderung zählt nur die Tage oder Stunden, die in beiden Jahren einen Wert haben.",
  ],
  values: ["All values", "全部数值", "Alle Werte"],
  time: ["Time", "时间", "Zeit"],
  download: ["Download CSV", "下载 CSV", "CSV herunterladen"],
});
