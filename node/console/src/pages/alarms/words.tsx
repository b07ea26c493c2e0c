import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Alarms", "报警", "Alarme"],
  quiet: ["No persistent problems", "没有持续的问题", "Keine anhaltenden Probleme"],
  open: (all: number, critical: number) => [
    `${counted(all, "alarm")} open, ${number(critical)} critical`,
    `${number(all)} 个未结束的报警，其中 ${number(critical)} 个严重`,
    `${counted(all, "Alarm", "Alarme")} offen, ${number(critical)} kritisch`,
  ],

  // which
  which: ["Which alarms", "范围", "Welche Alarme"],
  openOnes: ["Open", "未结束", "Offen"],
  ended: ["Ended", "已结束", "Beendet"],
  noneEnded: ["No alarm has ended within the last 7 days.", "最近 7 天没有已结束的报警。", "In den letzten 7 Tagen hat kein Alarm geendet."],
  noneTitle: ["No open alarms", "当前没有报警", "Keine offenen Alarme"],
  noneText: [
    "An alarm opens when a meter, line or node fault persists, or when a value breaks an alarm rule.",
    "热表、线路或节点的故障持续一段时间，或数值违反报警规则时，才会报警。",
    "Ein Alarm entsteht, wenn die Störung eines Zählers, einer Linie oder eines Knotens anhält oder ein Wert eine Alarmregel verletzt.",
  ],
  showEnded: ["Show ended alarms", "查看已结束的报警", "Beendete Alarme zeigen"],
  rules: ["Alarm rules", "报警规则", "Alarmregeln"],
  older: ["Show more", "继续显示", "Mehr zeigen"],

  // rows
  what: ["Alarm", "内容", "Alarm"],
  place: ["Location", "位置", "Ort"],
  since: ["Since", "开始", "Seit"],
  state: ["State", "状态", "Zustand"],
  actions: ["Actions", "操作", "Aktionen"],
  nobody: ["not acknowledged", "无人处理", "nicht quittiert"],
  by: (name: string, ago: string) => [`${name}, ${ago}`, `${name}，${ago}`, `${name}, ${ago}`],
  over: (ago: string) => [`ended ${ago}`, `已结束，${ago}`, `beendet ${ago}`],
  partOf: (what: string) => [`merged into: ${what}`, `并入：${what}`, `aufgegangen in: ${what}`],
  silencedUntil: (when: string) => [`silenced until ${when}`, `静音至 ${when}`, `stummgeschaltet bis ${when}`],

  // one alarm
  alarm: (number: string) => [`Alarm ${number}`, `报警 ${number}`, `Alarm ${number}`],
  opened: ["Raised", "报警时间", "Ausgelöst"],
  endedAt: ["Ended", "结束时间", "Beendet"],
  acknowledged: (by: string) => [`acknowledged by ${by}`, `已确认：${by}`, `quittiert von ${by}`],
  handled: ["Acknowledged by", "处理人", "Quittiert von"],
  rule: ["Rule", "规则", "Regel"],
  meter: ["Meter", "热表", "Zähler"],
  next: ["What to do", "处理建议", "Was zu tun ist"],
  limit: (value: string) => [`Limit ${value}`, `限值 ${value}`, `Grenzwert ${value}`],
  clearsAt: (value: string) => [`Clears at ${value}`, `恢复值 ${value}`, `Endet bei ${value}`],
  curve: (quantity: string, limit: string) => [
    `${quantity} over time, with the limit of ${limit}`,
    `${quantity}随时间的变化，限值 ${limit}`,
    `${quantity} im Verlauf, mit dem Grenzwert ${limit}`,
  ],
  newest: (value: string, when: string) => [`Last value: ${value} at ${when}.`, `最新值：${value}（${when}）。`, `Letzter Wert: ${value}, ${when}.`],
  ofMeters: (n: number) => [
    `The line is the median of ${counted(n, "meter")}, and the band their range.`,
    `曲线为 ${number(n)} 块热表的中位数，色带为其范围。`,
    `Die Linie ist der Median von ${counted(n, "Zähler", "Zählern")}, das Band ihre Spanne.`,
  ],
  shaded: ["The limit was broken in the shaded time.", "阴影为超出限值的时段。", "Im schattierten Zeitraum war der Grenzwert verletzt."],
  notIn: (state: string) => [`not ${state}`, `非“${state}”`, `nicht ${state}`],
  noCurve: ["No valid value was read in this time.", "此期间没有读到有效数值。", "In dieser Zeit wurde kein gültiger Wert abgelesen."],

  // acknowledge
  evidence: ["See the evidence", "查看依据", "Zum Nachweis"],
  ofFindings: (n: number) => [
    `${n === 1 ? "1 alarm is" : `${number(n)} alarms are`} about findings. The Findings page has them by rank, with their evidence.`,
    `${number(n)} 个报警来自诊断。“诊断”页按优先级列出，并附有依据。`,
    `${counted(n, "Alarm betrifft", "Alarme betreffen")} Befunde. Die Seite „Befunde“ zeigt sie nach Rang und mit Nachweis.`,
  ],
  findings: ["See the findings", "查看诊断", "Zu den Befunden"],
  acknowledge: ["Acknowledge", "确认", "Quittieren"],
  acknowledgeTitle: (number: number) => [`Acknowledge alarm ${number}?`, `处理报警 ${number}？`, `Alarm ${number} quittieren?`],
  acknowledgeText: [
    "Other users see that you are handling it, and a notification is sent.",
    "所有人都会看到由您处理，消息接收人也会收到通知。",
    "Andere Benutzer sehen, dass Sie sich darum kümmern, und eine Benachrichtigung wird gesendet.",
  ],
  note: ["Note", "给其他人的备注", "Notiz"],
  noteExample: ["on site at 10:00", "10 点到现场", "um 10:00 vor Ort"],
  leave: ["Cancel", "暂不", "Abbrechen"],

  // silence
  silence: ["Silence", "静音", "Stummschalten"],
  silenceTitle: ["Silence notifications?", "暂停发送消息？", "Benachrichtigungen stummschalten?"],
  silenceText: [
    "The alarms stay listed. Those still open when the silence expires are sent then.",
    "报警仍会列出；到期后仍未结束的会再发送。",
    "Die Alarme bleiben in der Liste. Was bei Ablauf noch offen ist, wird dann gesendet.",
  ],
  silencePlace: ["Location", "位置", "Ort"],
  silenceCode: ["Only this code", "仅此代码的报警", "Nur dieser Code"],
  hours: ["Duration", "时长", "Dauer"],
  hour: (count: number) => [counted(count, "hour"), `${count} 小时`, counted(count, "Stunde", "Stunden")],
  day: (count: number) => [counted(count, "day"), `${count} 天`, counted(count, "Tag", "Tage")],
  silences: ["Active silences", "当前静音", "Aktive Stummschaltungen"],
  all: ["all alarms", "所有报警", "alle Alarme"],
  until: (when: string, by: string) => [`until ${when}, by ${by}`, `至 ${when}，由 ${by} 设置`, `bis ${when}, von ${by}`],
  end: ["End silence", "取消静音", "Aufheben"],

  // test
  test: ["Test notifications", "测试消息", "Benachrichtigung testen"],
  tested: (channel: string, receiver: string) => [
    `${channel} delivered to ${receiver}`,
    `${channel} 已送达 ${receiver}`,
    `${channel} an ${receiver} zugestellt`,
  ],
  failed: (channel: string, error: string) => [
    `${channel} failed: ${error}`,
    `${channel} 失败：${error}`,
    `${channel} fehlgeschlagen: ${error}`,
  ],
});
