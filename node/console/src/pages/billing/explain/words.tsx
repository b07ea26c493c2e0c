import { named } from "../../../codes/bills";
import { counted, number } from "../../../format/number";
import { words } from "../../../language/words";

export const kindName = named({
  used: ["used", "采用"],
  manual: ["entered by hand", "人工录入"],
  ignored: ["ignored as false", "错误，已忽略"],
  voided: ["voided", "已作废"],
  replaced: ["replaced", "已被更正"],
});

export const sourceName = named({
  polled: ["polled", "自动抄读"],
  imported: ["imported", "导入"],
  manual: ["manual", "人工"],
  "due-date": ["due date", "结算日"],
});

export const itemName = named({
  fixed: ["Fixed part", "固定费用"],
  area: ["By area", "基本热费"],
  heat: ["Heat", "计量热费"],
  cooling: ["Cooling", "计量冷费"],
  cap: ["Cap", "封顶减免"],
  "heating-use": ["Heating by use", "供暖费（按用量）"],
  "heating-area": ["Heating by area", "供暖费（按面积）"],
  "hot-water-use": ["Hot water by use", "热水费（按用量）"],
  "hot-water-area": ["Hot water by area", "热水费（按面积）"],
});

export const w = words({
  title: ["Explanation", "计费依据"],
  live: (period: string) => [`As it is calculated now, ${period}`, `按当前数据计算，${period}`],

  // a statement
  days: (n: number) => [counted(n, "day"), `${number(n)} 天`],
  periods: (count: string, per: string) => [
    `${count}\u00a0${per}${count === "1" ? "" : "s"}`,
    `${count}\u00a0${{ month: "个月", year: "年", term: "个供暖季" }[per] ?? per}`,
  ],
  charge: ["Charge", "费用项目"],
  calculation: ["Calculation", "计算方式"],
  total: ["Total", "合计"],
  tax: (percent: string, net: string, isIncluded: boolean) => [
    `${isIncluded ? "Included tax" : "Tax"}, ${percent} % of ${net}`,
    `${isIncluded ? "其中税额" : "税额"}（${net} 的 ${percent} %）`,
  ],
  advances: ["Paid in advance", "已预缴"],
  balance: ["Left to pay", "应缴余额"],
  billedBefore: ["Billed by the corrected run", "原批次已出账"],
  share: ["Share of the building's meter", "楼栋表分摊"],
  byMeters: ["by meters, kWh", "按户用热表，kWh"],
  byArea: ["by area, m² × days", "按面积，m² × 天"],
  buildingCosts: ["Costs of the building", "楼栋费用"],
  allHomes: ["All homes", "全楼合计"],
  hotWaterHeat: ["Heat of hot water, which has no meter", "热水耗热量（未装热表）"],
  heatCharge: ["the charge for heat", "计量热费"],
  byAreaAlone: (percent: string) => [`${percent} % of the area was estimated, so nothing goes by use`, `${percent} % 的面积为估算，因此全部按面积分摊`],
  print: ["As PDF", "下载 PDF"],

  // a meter
  ends: (begin: string, end: string) => [`From ${begin} to ${end}`, `期初 ${begin}，期末 ${end}`],
  end: (value: string, time: string) => [time ? `${value} (${time})` : value, time ? `${value}（${time}）` : value],
  rated: (factor: string, units: string) => [`Rated with the factor ${factor}: ${units}`, `按修正系数 ${factor} 折算：${units}`],
  was: (amount: string) => [`Before the correction: ${amount}`, `更正前：${amount}`],
  curve: (readings: number, unit: string) => [`The register in ${unit}: ${counted(readings, "reading")}`, `累计值（${unit}）：${number(readings)} 个读数`],
  broken: ["the scale is broken at dotted lines", "点线处刻度不连续"],
  noReadings: ["There are no readings in or around this period.", "该周期及其前后没有读数。"],
  readings: ["Readings behind the amount", "用量所依据的读数"],
  allReadings: ["All readings", "全部读数"],
  showAll: (n: number) => [`Show all ${number(n)}`, `显示全部 ${number(n)} 个`],
  showFew: ["Show fewer", "收起"],
  time: ["Time", "时间"],
  value: ["Register", "读数"],
  source: ["Source", "来源"],
  verdict: ["Validation", "校验结果"],
  telegram: ["Telegram", "报文"],
  telegramOf: (time: string) => [`Telegram of ${time}`, `${time} 的报文`],

  // settling a row
  accept: ["Accept…", "接受…"],
  acceptTitle: ["Accept this amount?", "接受该用量？"],
  acceptAct: ["Accept", "接受"],
  failed: ["It has failed…", "认定故障…"],
  failedTitle: ["Take the building's mean for this device?", "该设备按全楼平均用量估算？"],
  failedAct: ["Take the mean", "按平均值估算"],
  giveAmount: ["Give an amount…", "核定用量…"],
  amountTitle: ["Give the amount to bill", "核定计费用量"],
  amountAct: ["Bill this amount", "按此用量计费"],
  meter: ["Meter", "热表"],
  calculated: ["Calculated", "计算用量"],
  used: ["Amount", "用量"],
  unit: ["Unit", "单位"],
  recalculate: ["Recalculate", "重新计算该表"],

  // editing readings
  reading: ["Enter a reading…", "补录读数…"],
  readingTitle: ["Enter a manual reading", "补录人工读数"],
  exchange: ["Record an exchange…", "登记换表…"],
  exchangeTitle: ["Record a meter exchange", "登记换表"],
  correction: ["Correct…", "更正…"],
  correctionTitle: ["Correct a reading", "更正读数"],
  void: ["Void…", "作废…"],
  voidTitle: ["Void readings", "作废读数"],
  editText: ["What the meter sent stays stored, and the edit can be withdrawn.", "热表上传的原始数据会保留，修改可以撤销。"],
  timeIn: (zone: string) => [`Time (${zone})`, `时间（${zone}）`],
  noSuchTime: (time: string, zone: string) => [`There is no time ${time} in ${zone}: give another one.`, `${zone} 不存在时间 ${time}：请填写其他时间。`],
  rightValue: ["Right value", "正确读数"],
  finalValue: ["Final value of the old device", "旧表止码"],
  firstValue: ["First value of the new device", "新表起码"],
  serial: ["New serial number", "新表号"],
  until: ["Up to and including", "作废至（含）"],
  onlyThis: ["only this reading", "仅此读数"],
  save: ["Save", "保存"],
  voidAct: ["Void", "作废"],

  // what came of it
  saved: (what: string) => [`Saved: ${what}`, `已保存：${what}`],
  withdrawn: (what: string) => [`Withdrawn: ${what}`, `已撤销：${what}`],
  settled: (meter: string) => [`The row of meter ${meter} is settled.`, `热表 ${meter} 的这一行已核定。`],
  recalculated: (meter: string) => [`Meter ${meter} was calculated again.`, `热表 ${meter} 已重新计算。`],
  notRecalculated: (why: string) => [`The draft was not calculated again: ${why}`, `草稿未能重新计算：${why}`],
  staysIssued: ["The issued run stays as it is. Draft a correction to bill the difference.", "已出账的批次不会改变。如需结算差额，请生成更正。"],

  // edits
  editsText: [
    "Every change of billing data, with its author and reason. A withdrawn edit stays in the list.",
    "计费数据的每次修改及其操作人和原因。已撤销的修改仍保留在列表中。",
  ],
  noEdits: ["Nothing was edited.", "没有修改记录。"],
  edit: ["Edit", "修改"],
  author: ["Author", "操作人"],
  older: ["Older", "更早"],
  newest: ["Newest", "最新"],
  withdraw: ["Withdraw…", "撤销…"],
  withdrawTitle: ["Withdraw this edit?", "撤销该修改？"],
  withdrawImport: ["This takes back the readings of all meters in the file.", "这将撤销该文件中所有热表的读数。"],
  withdrawAct: ["Withdraw", "撤销"],
  keep: ["Keep it", "保留"],
  withdrawnBy: (user: string, time: string, reason: string) => [`Withdrawn by ${user}, ${time}: ${reason}`, `${user} 于 ${time} 撤销：${reason}`],
});
