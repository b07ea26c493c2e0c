import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Findings", "诊断"],
  titleAt: (place: string) => [`Findings: ${place}`, `诊断：${place}`],
  open: (n: number, day: string) => [
    `${counted(n, "open finding")} as of ${day}, the costliest first.`,
    `截至 ${day}有 ${number(n)} 条未关闭的诊断，按影响从大到小排列。`,
  ],
  closed: (n: number) => [`${counted(n, "closed finding")}, the last closed first.`, `${number(n)} 条已关闭的诊断，最近关闭的在前。`],
  state: ["State", "状态"],
  openOnes: ["Open", "未关闭"],
  closedOnes: ["Closed", "已关闭"],
  kind: ["Kind", "类型"],
  allKinds: ["All", "全部"],
  more: ["Show more", "显示更多"],
  cut: (n: number) => [
    `Only the first ${number(n)} are here. Select a place or a kind, or download the work list.`,
    `仅显示前 ${number(n)} 条。请按位置或类型筛选，或下载工单。`,
  ],
  ranking: [
    "Findings are ranked by the heat that is at stake per day. They say what the readings show, and predict no faults.",
    "诊断按每天影响的热量排序。诊断只反映读数中已出现的情况，不预测故障。",
  ],
  noneTitle: ["Nothing to fix", "没有需要处理的问题"],
  noneText: (day: string) => [
    `The readings up to ${day} give no such finding. Each day is checked once it is over.`,
    `截至 ${day}的读数中没有此类问题。每天结束后会自动检查。`,
  ],
  noneClosed: ["No finding has closed yet.", "还没有已关闭的诊断。"],
  notYetTitle: ["No day has been analysed yet", "还没有分析结果"],
  notYetText: ["Each day is checked once it is over. Most rules need a few days of readings.", "每天结束后会自动检查，多数规则需要几天的读数。"],

  // the work list
  workList: ["Work list", "工单"],
  download: ["Work list…", "导出工单…"],
  workListText: (n: number) => [
    `${counted(n, "finding")} as selected, each with its place and what to check on site.`,
    `按当前筛选共 ${number(n)} 条诊断，包含位置和现场检查要点。`,
  ],
  close: ["Close", "关闭"],

  // one finding
  heatAtStake: ["Heat at stake per day", "每天影响的热量"],
  money: ["At the tariff's heat price", "按热价折算"],
  water: ["Water per day", "每天多耗水量"],
  since: ["Since", "开始日期"],
  sinceDay: (day: string) => [`since ${day}`, `自 ${day}起`],
  evidence: ["Evidence", "依据"],
  costText: ["The cost is the mean of up to seven of the shaded days.", "每天影响取标色日期中最多七天的平均值。"],
  asTable: ["The values by day", "每日数值"],
  day: ["Day", "日期"],
  check: ["What to check on site", "现场检查要点"],
  closes: ["The finding closes by itself when its cause is gone.", "原因消除后，该诊断会自动关闭。"],
  where: ["Where", "位置"],
  household: ["Household", "住户"],
  meter: ["Meter", "热表"],
  line: ["Line", "线路"],
  heat: ["Heat of this meter", "该热表的热量"],
  neighbours: ["Compare with neighbours", "与周边对比"],
  progress: ["Progress", "处理情况"],
  found: ["Found", "发现时间"],
  alarm: ["Alarm", "报警"],
  acknowledged: ["Acknowledged", "确认时间"],
  note: ["Note", "备注"],
  acknowledge: ["Acknowledge", "确认"],
  acknowledging: ["Acknowledge…", "确认…"],
  acknowledgeTitle: ["Acknowledge this finding?", "确认该诊断？"],
  acknowledgeText: ["Everybody sees that you look after it. It stays in the list until it closes.", "其他人会看到由您负责处理。诊断关闭前仍保留在列表中。"],
  noteLabel: ["Note for the others", "给其他人的备注"],
  cancel: ["Cancel", "取消"],
});
