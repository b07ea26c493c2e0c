import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Findings", "诊断", "Befunde"],
  titleAt: (place: string) => [`Findings: ${place}`, `诊断：${place}`, `Befunde: ${place}`],
  open: (n: number, day: string) => [
    `${counted(n, "open finding")} as of ${day}, the costliest first.`,
    `截至 ${day}有 ${number(n)} 条未关闭的诊断，按影响从大到小排列。`,
    `${counted(n, "offener Befund", "offene Befunde")}, Stand ${day}, die teuersten zuerst.`,
  ],
  closed: (n: number) => [
    `${counted(n, "closed finding")}, the last closed first.`,
    `${number(n)} 条已关闭的诊断，最近关闭的在前。`,
    `${counted(n, "geschlossener Befund", "geschlossene Befunde")}, die zuletzt geschlossenen zuerst.`,
  ],
  state: ["State", "状态", "Zustand"],
  openOnes: ["Open", "未关闭", "Offen"],
  closedOnes: ["Closed", "已关闭", "Geschlossen"],
  kind: ["Kind", "类型", "Art"],
  allKinds: ["All", "全部", "Alle"],
  more: ["Show more", "显示更多", "Mehr zeigen"],
  cut: (n: number) => [
    `Only the first ${number(n)} are here. Select a place or a kind, or download the work list.`,
    `仅显示前 ${number(n)} 条。请按位置或类型筛选，或下载工单。`,
    `Hier stehen nur die ersten ${number(n)}. Wählen Sie einen Ort oder eine Art, oder laden Sie die Arbeitsliste herunter.`,
  ],
  ranking: [
    "Findings are ranked by the heat that is at stake per day. They say what the readings show, and predict no faults.",
    "诊断按每天影响的热量排序。诊断只反映读数中已出现的情况，不预测故障。",
    "Befunde sind nach der täglich betroffenen Wärme geordnet. Sie sagen, was die Ablesungen zeigen, und sagen keine Störungen voraus.",
  ],
  noneTitle: ["Nothing to fix", "没有需要处理的问题", "Nichts zu beheben"],
  noneText: (day: string) => [
    `The readings up to ${day} give no such finding. Each day is checked once it is over.`,
    `截至 ${day}的读数中没有此类问题。每天结束后会自动检查。`,
    `Die Ablesungen bis ${day} ergeben keinen solchen Befund. Jeder Tag wird geprüft, sobald er vorbei ist.`,
  ],
  noneClosed: ["No finding has closed yet.", "还没有已关闭的诊断。", "Noch wurde kein Befund geschlossen."],
  notYetTitle: ["No day has been analysed yet", "还没有分析结果", "Noch wurde kein Tag ausgewertet"],
  notYetText: [
    "Each day is checked once it is over. Most rules need a few days of readings.",
    "每天结束后会自动检查，多数规则需要几天的读数。",
    "Jeder Tag wird geprüft, sobald er vorbei ist. Die meisten Regeln brauchen Ablesungen einiger Tage.",
  ],

  // the work list
  workList: ["Work list", "工单", "Arbeitsliste"],
  download: ["Work list…", "导出工单…", "Arbeitsliste…"],
  workListText: (n: number) => [
    `${counted(n, "finding")} as selected, each with its place and what to check on site.`,
    `按当前筛选共 ${number(n)} 条诊断，包含位置和现场检查要点。`,
    `${counted(n, "Befund", "Befunde")} wie ausgewählt, jeweils mit Ort und dem, was vor Ort zu prüfen ist.`,
  ],
  close: ["Close", "关闭", "Schließen"],

  // one finding
  heatAtStake: ["Heat at stake per day", "每天影响的热量", "Betroffene Wärme pro Tag"],
  money: ["At the tariff's heat price", "按热价折算", "Zum Wärmepreis des Tarifs"],
  water: ["Water per day", "每天多耗水量", "Wasser pro Tag"],
  since: ["Since", "开始日期", "Seit"],
  sinceDay: (day: string) => [`since ${day}`, `自 ${day}起`, `seit ${day}`],
  evidence: ["Evidence", "依据", "Nachweis"],
  costText: [
    "The cost is the mean of up to seven of the shaded days.",
    "每天影响取标色日期中最多七天的平均值。",
    "Die Kosten sind das Mittel aus bis zu sieben der schattierten Tage.",
  ],
  asTable: ["The values by day", "每日数值", "Die Werte je Tag"],
  day: ["Day", "日期", "Tag"],
  check: ["What to check on site", "现场检查要点", "Vor Ort zu prüfen"],
  closes: [
    "The finding closes by itself when its cause is gone.",
    "原因消除后，该诊断会自动关闭。",
    "Der Befund schließt sich von selbst, wenn seine Ursache behoben ist.",
  ],
  where: ["Where", "位置", "Wo"],
  household: ["Household", "住户", "Nutzeinheit"],
  meter: ["Meter", "热表", "Zähler"],
  line: ["Line", "线路", "Linie"],
  heat: ["Heat of this meter", "该热表的热量", "Wärme dieses Zählers"],
  neighbours: ["Compare with neighbours", "与周边对比", "Mit Nachbarn vergleichen"],
  progress: ["Progress", "处理情况", "Bearbeitung"],
  found: ["Found", "发现时间", "Gefunden"],
  alarm: ["Alarm", "报警", "Alarm"],
  acknowledged: ["Acknowledged", "确认时间", "Quittiert"],
  note: ["Note", "备注", "Notiz"],
  acknowledge: ["Acknowledge", "确认", "Quittieren"],
  acknowledging: ["Acknowledge…", "确认…", "Quittieren…"],
  acknowledgeTitle: ["Acknowledge this finding?", "确认该诊断？", "Diesen Befund quittieren?"],
  acknowledgeText: [
    "Everybody sees that you look after it. It stays in the list until it closes.",
    "其他人会看到由您负责处理。诊断关闭前仍保留在列表中。",
    "Alle sehen, dass Sie sich darum kümmern. Er bleibt in der Liste, bis er sich schließt.",
  ],
  noteLabel: ["Note for the others", "给其他人的备注", "Notiz für die anderen"],
  cancel: ["Cancel", "取消", "Abbrechen"],
});
