import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  // figures
  outdoor: ["Outdoor", "室外温度"],
  before: (value: string) => [`before ${value}`, `上期 ${value}`],
  estimated: (share: string) => [`${share} estimated`, `估算占 ${share}`],
  measured: ["all measured", "全部实测"],
  byFlow: ["measured, by flow", "实测，流量加权"],
  mean: ["mean of the days", "日均值"],
  noArea: ["no floor areas", "缺少面积"],
  heat: (period: string) => [`Heat, ${period}`, `热量，${period}`],
  more: ["Charts and comparison", "图表与对比"],

  // the analysis
  waiting: (steps: number) => [
    `The analysis is catching up: ${counted(steps, "step")} to go. Figures and findings may still change.`,
    `正在分析，还剩 ${number(steps)} 步，数据和诊断结果可能还会变化。`,
  ],

  // findings
  first: ["What to fix first", "优先处理"],
  all: (n: number) => [`All ${counted(n, "finding")}`, `全部 ${number(n)} 条诊断`],
  workList: ["Work list", "工单"],
  finding: ["Finding", "诊断"],
  where: ["Location", "位置"],
  since: ["Since", "开始日期"],
  cost: ["At stake per day", "每天影响"],
  state: ["State", "状态"],
  fresh: ["new", "待处理"],
  taken: (user: string) => [`with ${user}`, `${user} 处理中`],
  closed: (day: string) => [`closed, last seen ${day}`, `已关闭，持续至 ${day}`],
});
