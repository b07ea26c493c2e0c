import { number } from "../../../format/number";
import { words } from "../../../language/words";

export const w = words({
  // what is asked for
  groupBy: ["Group by", "分组方式", "Gruppieren nach"],
  thenBy: ["Then by", "第二分组", "Dann nach"],
  andBy: ["And by", "第三分组", "Und nach"],
  noGroup: ["nothing", "不分组", "nichts"],
  hour: ["Hour", "小时", "Stunde"],
  model: ["Model", "型号", "Modell"],
  schedule: ["Schedule", "抄表计划", "Zeitplan"],
  node: ["Node", "节点", "Knoten"],
  reason: ["Reason", "缺抄原因", "Grund"],
  show: ["Show read rate", "统计抄见率", "Ablesequote zeigen"],
  noDays: (first: string, last: string) => [
    `“${first}” to “${last}” is not a period. Choose the first and the last day again.`,
    `“${first}”至“${last}”不是有效的时间段，请重新选择起始日和截止日。`,
    `„${first}“ bis „${last}“ ist kein Zeitraum. Wählen Sie den ersten und den letzten Tag neu.`,
  ],
  swapped: (first: string, last: string) => [
    `The first day, ${first}, is after the last one, ${last}. Swap them.`,
    `起始日 ${first} 晚于截止日 ${last}，请对调。`,
    `Der erste Tag, ${first}, liegt nach dem letzten, ${last}. Vertauschen Sie beide.`,
  ],
  ahead: (first: string) => [
    `The first day, ${first}, has not begun. Choose today or an earlier day.`,
    `起始日 ${first} 尚未到来，请选择今天或更早的日期。`,
    `Der erste Tag, ${first}, hat noch nicht begonnen. Wählen Sie heute oder einen früheren Tag.`,
  ],
  tooSlow: [
    "If the database ran out of time, choose a smaller place or fewer days.",
    "如果是数据库查询超时，请缩小范围或缩短时间段。",
    "Falls die Datenbank zu lange brauchte, wählen Sie einen kleineren Ort oder weniger Tage.",
  ],

  // the answer
  read: (rate: string, read: number, of: number) => [
    `${rate} read: ${number(read)} of ${number(of)}`,
    `抄见率 ${rate}：${number(of)} 次中抄到 ${number(read)} 次`,
    `${rate} abgelesen: ${number(read)} von ${number(of)}`,
  ],
  noneClosed: ["No read rate yet", "暂无抄见率", "Noch keine Ablesequote"],
  notClosed: (n: number) => [
    `Still open or waiting, and not in the rate: ${number(n)}.`,
    `另有 ${number(n)} 次未到期或待入库，不计入抄见率。`,
    `Noch offen oder wartend, und nicht in der Quote: ${number(n)}.`,
  ],
  begins: (at: string) => [`Nothing is counted before ${at}.`, `${at} 之前没有统计数据。`, `Vor dem ${at} ist nichts gezählt.`],
  noneDue: ["No due readings are recorded for this period", "此期间没有应抄记录", "Für diesen Zeitraum sind keine fälligen Ablesungen erfasst"],
  chooseOthers: ["Choose other days or another place.", "请选择其他日期或范围。", "Wählen Sie andere Tage oder einen anderen Ort."],
  due: ["Due", "应抄", "Fällig"],
  onTime: ["On time", "按时", "Pünktlich"],
  late: ["Late", "延迟", "Verspätet"],
  backfilled: ["Backfilled", "补抄", "Nachgeholt"],
  missed: ["Missed", "缺抄", "Verpasst"],
  waiting: ["Waiting", "待入库", "Wartend"],
  open: ["Open", "未到期", "Offen"],
  unaccounted: ["Unaccounted", "无记录", "Ungeklärt"],
  rate: ["Read rate", "抄见率", "Quote"],
  total: ["Total", "合计", "Gesamt"],
});
