import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Alarms", "报警"],
  quiet: ["No persistent problems", "没有持续的问题"],
  open: (all: number, critical: number) => [
    `${counted(all, "alarm")} open, ${number(critical)} critical`,
    `${number(all)} 个未结束的报警，其中 ${number(critical)} 个严重`,
  ],

  // which
  which: ["Which alarms", "范围"],
  openOnes: ["Open", "未结束"],
  ended: ["Ended", "已结束"],
  noneEnded: ["No alarm has ended within the last 7 days.", "最近 7 天没有已结束的报警。"],
  noneTitle: ["No open alarms", "当前没有报警"],
  noneText: ["An alarm opens when a meter, line or node fault persists.", "热表、线路或节点的故障持续一段时间后才会报警。"],
  showEnded: ["Show ended alarms", "查看已结束的报警"],
  older: ["Show older", "显示更早"],

  // rows
  what: ["Alarm", "内容"],
  place: ["Location", "位置"],
  since: ["Since", "开始"],
  state: ["State", "状态"],
  actions: ["Actions", "操作"],
  nobody: ["not acknowledged", "无人处理"],
  by: (name: string, ago: string) => [`${name}, ${ago}`, `${name}，${ago}`],
  over: (ago: string) => [`ended ${ago}`, `已结束，${ago}`],
  partOf: (what: string) => [`merged into: ${what}`, `并入：${what}`],
  silencedUntil: (when: string) => [`silenced until ${when}`, `静音至 ${when}`],

  // acknowledge
  evidence: ["See the evidence", "查看依据"],
  findings: ["See the findings", "查看诊断"],
  acknowledge: ["Acknowledge", "确认"],
  acknowledgeTitle: (number: number) => [`Acknowledge alarm ${number}?`, `处理报警 ${number}？`],
  acknowledgeText: ["Other users see that you are handling it, and a notification is sent.", "所有人都会看到由您处理，消息接收人也会收到通知。"],
  note: ["Note", "给其他人的备注"],
  noteExample: ["on site at 10:00", "10 点到现场"],
  leave: ["Cancel", "暂不"],

  // silence
  silence: ["Silence", "静音"],
  silenceTitle: ["Silence notifications?", "暂停发送消息？"],
  silenceText: ["The alarms stay listed. Those still open when the silence expires are sent then.", "报警仍会列出；到期后仍未结束的会再发送。"],
  silencePlace: ["Location", "位置"],
  silenceCode: ["Only alarms with this code", "仅此代码的报警"],
  everywhere: ["empty: everywhere", "留空：全部位置"],
  every: ["empty: all alarms", "留空：所有报警"],
  hours: ["Duration", "时长"],
  hour: (count: number) => [counted(count, "hour"), `${count} 小时`],
  day: (count: number) => [counted(count, "day"), `${count} 天`],
  silences: ["Active silences", "当前静音"],
  all: ["all alarms", "所有报警"],
  until: (when: string, by: string) => [`until ${when}, by ${by}`, `至 ${when}，由 ${by} 设置`],
  end: ["End silence", "取消静音"],

  // test
  test: ["Test notifications", "测试消息"],
  tested: (channel: string, receiver: string) => [`${channel} delivered to ${receiver}`, `${channel} 已送达 ${receiver}`],
  failed: (channel: string, error: string) => [`${channel} failed: ${error}`, `${channel} 失败：${error}`],
});
