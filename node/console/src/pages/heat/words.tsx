import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  // the answer
  used: (energy: string, period: string) => [`${energy}, ${period}.`, `${period}用热 ${energy}。`],
  more: (percent: number, period: string) => [`Per day that is ${number(percent)} % more than in ${period}`, `日均比上期（${period}）多 ${number(percent)} %`],
  less: (percent: number, period: string) => [`Per day that is ${number(percent)} % less than in ${period}`, `日均比上期（${period}）少 ${number(percent)} %`],
  same: (period: string) => [`Per day that is as much as in ${period}`, `日均与上期（${period}）持平`],
  colder: (kelvin: string) => [`, and it was ${kelvin} K colder outside.`, `，室外气温低 ${kelvin} K。`],
  warmer: (kelvin: string) => [`, and it was ${kelvin} K warmer outside.`, `，室外气温高 ${kelvin} K。`],
  stop: [".", "。"],
  partly: (days: number, of: number) => [
    `Only ${number(days)} of the ${counted(of, "day")} have a figure.`,
    `${number(of)} 天中只有 ${number(days)} 天有数据。`,
  ],
  partlyBefore: (days: number, of: number) => [
    `Of the period before, only ${number(days)} of ${counted(of, "day")} have a figure.`,
    `上期 ${number(of)} 天中只有 ${number(days)} 天有数据。`,
  ],
  longer: (days: number) => [`The period before has ${counted(days, "day")}.`, `上期为 ${number(days)} 天。`],
  balance: (main: string, below: string) => [`Main meters count ${main}, and the meters below them ${below}.`, `总表计量 ${main}，其下各处合计 ${below}。`],
  meters: ["Meters here:", "此处的热表："],

  // empty
  notYetTitle: ["No day has been analysed yet", "还没有分析结果"],
  notYetText: [
    "Heat is worked out for each day once it is over. To see earlier days now, import their readings.",
    "每天结束后才会计算当天的热量。如需查看更早的日期，请导入历史读数。",
  ],
  importHistory: ["Import readings", "导入历史读数"],
  nothing: ["No heat figures in this period.", "该时段没有热量数据。"],

  // the period
  period: ["Period", "时间范围"],
  day: ["1 day", "1 天"],
  week: ["7 days", "7 天"],
  month: ["30 days", "30 天"],
  lastMonth: ["Last month", "上月"],
  year: ["1 year", "1 年"],
  first: ["First day", "开始日期"],
  last: ["Last day", "结束日期"],
  readings: ["Readings", "抄表情况"],
  meterPage: ["Open meter", "查看热表"],

  // the unit
  unitButton: (unit: string) => [`Unit: ${unit}…`, `单位：${unit}…`],
  unitTitle: ["The plant's unit of heat", "热网的热量单位"],
  unitText: ["Everybody sees heat in this unit. Tariffs and bills keep their own.", "所有用户都将按此单位查看热量。价格和账单仍使用各自的单位。"],
  unit: ["Unit", "单位"],
  save: ["Save", "保存"],
  cancel: ["Cancel", "取消"],

  // charts
  perDay: ["Energy per day", "每日热量"],
  energy: ["energy", "热量"],
  estimated: ["of it estimated", "其中估算"],
  previous: ["period before", "上期"],
  present: ["this period", "本期"],
  outdoorTitle: ["Outdoor temperature", "室外温度"],
  outdoor: ["outdoor", "室外"],
  outdoorBefore: ["outdoor before", "上期室外"],
  water: ["Water", "水温"],
  supply: ["supply", "供水"],
  return: ["return", "回水"],
  signature: ["Energy against the weather", "热量与室外温度的关系"],
  signatureUnit: (unit: string) => [`${unit} per day`, `${unit}/天`],
  signatureAxis: ["outdoor °C", "室外温度 °C"],
  signatureText: [
    "Each point is a day. Points above the others at the same temperature are heat that the weather does not explain.",
    "每个点代表一天。同一温度下明显偏高的点，说明多用的热量与天气无关。",
  ],
  noWeather: ["To compare heat with the weather, import outdoor temperatures.", "导入室外温度后，可将热量与天气对比。"],
  importWeather: ["Import a file", "导入文件"],

  // homes and places
  homes: ["Homes", "住户"],
  colourBy: ["Colour by", "着色依据"],
  withFinding: ["has a finding", "有诊断结果"],
  partlyEstimated: ["partly estimated", "含估算"],
  shareOf: (share: string) => [`${share} estimated`, `估算占 ${share}`],
  within: ["Comparison", "对比"],
  place: ["Location", "位置"],
  change: ["Change", "环比"],
  ofPower: ["per day", "日均"],
  share: ["Estimated", "估算占比"],
  findings: ["Findings", "诊断"],
  showAll: (n: number) => [`Show all ${number(n)}`, `显示全部 ${number(n)} 项`],
  page: (first: number, last: number, of: number) => [
    `${number(first)} to ${number(last)} of ${number(of)}, sorted among themselves`,
    `第 ${number(first)} 至 ${number(last)} 项，共 ${number(of)} 项，仅在本页内排序`,
  ],
  previousPage: ["Previous", "上一页"],
  nextPage: ["Next", "下一页"],
});
