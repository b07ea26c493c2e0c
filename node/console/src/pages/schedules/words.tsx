import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Schedules", "抄表计划", "Zeitpläne"],
  answer: (following: number, policies: number) => [
    `${counted(following, "meter")} ${following === 1 ? "follows" : "follow"} ${counted(policies, "policy", "policies")}; all others have a schedule of their own, or their line's`,
    `${number(following)} 块热表按 ${number(policies)} 条策略抄读，其余按自身或线路的计划`,
    `${counted(following, "Zähler folgt", "Zähler folgen")} ${counted(policies, "Richtlinie", "Richtlinien")}; alle anderen haben einen eigenen Zeitplan oder den ihrer Linie`,
  ],
  noneFollows: [
    "No meter follows a policy: each has a schedule of its own, or its line's",
    "没有热表按策略抄读：均有自身或线路的计划",
    "Kein Zähler folgt einer Richtlinie: Jeder hat einen eigenen Zeitplan oder den seiner Linie",
  ],
  noPolicies: [
    "No policies: every meter is read by its own schedule, or its line's, or every 15 minutes",
    "没有策略：热表按自身或线路的计划抄读，否则每 15 分钟一次",
    "Keine Richtlinien: Jeder Zähler wird nach eigenem Zeitplan, dem seiner Linie oder alle 15 Minuten abgelesen",
  ],

  // policies
  policies: ["Policies", "策略", "Richtlinien"],
  policiesText: [
    "A policy is one schedule for many meters. If several select a meter, the first one applies. A meter with its own schedule follows none.",
    "一条策略为多块热表规定同一计划。若多条策略选中同一热表，以排在前面的为准。有自身计划的热表不受影响。",
    "Eine Richtlinie ist ein Zeitplan für viele Zähler. Passen mehrere, gilt die erste. Ein Zähler mit eigenem Zeitplan folgt keiner.",
  ],
  add: ["Add a policy", "添加策略", "Richtlinie anlegen"],
  rank: ["Rank", "次序", "Rang"],
  name: ["Name", "名称", "Name"],
  selector: ["Applies to", "适用范围", "Gilt für"],
  schedule: ["Schedule", "计划", "Zeitplan"],
  selects: ["Selects", "选中", "Wählt aus"],
  following: ["Followed by", "按此抄读", "Gilt für"],
  actions: ["Actions", "操作", "Aktionen"],
  allMeters: ["all meters", "全部热表", "alle Zähler"],
  none: ["None yet.", "暂无。", "Noch keine."],

  // one policy
  addTitle: ["Add a policy", "添加策略", "Richtlinie anlegen"],
  editTitle: (name: string) => [`Change ${name}`, `更改 ${name}`, `${name} ändern`],
  taken: [
    "A policy with this name exists. Edit it, or choose another name.",
    "已有同名策略：请更改该策略，或换一个名称。",
    "Eine Richtlinie dieses Namens gibt es schon. Bearbeiten Sie diese, oder wählen Sie einen anderen Namen.",
  ],
  rankHint: ["the lowest rank wins", "数字小的优先", "der niedrigste Rang gewinnt"],
  save: ["Save", "保存", "Speichern"],
  leave: ["Cancel", "不做更改", "Abbrechen"],
  remove: ["Remove…", "删除…", "Entfernen…"],
  removeTitle: (name: string) => [`Remove ${name}?`, `删除 ${name}？`, `${name} entfernen?`],
  removeText: [
    "Its meters follow the next policy that selects them, else their line, else they are read every 15 minutes.",
    "其热表改按下一条选中它们的策略抄读；若没有，则按线路的计划，否则每 15 分钟一次。",
    "Ihre Zähler folgen der nächsten passenden Richtlinie, sonst ihrer Linie, sonst werden sie alle 15 Minuten abgelesen.",
  ],
  removeAct: (name: string) => [`Remove ${name}`, `删除 ${name}`, `${name} entfernen`],

  // the effect
  effect: (meters: number, of: number) => [
    `${number(meters)} of ${counted(of, "meter")} will be rescheduled`,
    `${number(of)} 块热表中 ${number(meters)} 块的抄读时间会改变`,
    `Neuer Zeitplan für ${number(meters)} von ${counted(of, "Zähler", "Zählern")}`,
  ],
  noEffect: (of: number) => [
    `None of the ${counted(of, "meter")} will be rescheduled`,
    `${number(of)} 块热表的抄读时间都不变`,
    `Neuer Zeitplan für keinen von ${counted(of, "Zähler", "Zählern")}`,
  ],
  own: (meters: number, examples: string) => [
    `${counted(meters, "selected meter")} ${meters === 1 ? "keeps a schedule of its" : "keep a schedule of their"} own: ${examples}`,
    `选中的热表中 ${number(meters)} 块保留自身计划：${examples}`,
    `${counted(meters, "ausgewählter Zähler behält seinen", "ausgewählte Zähler behalten ihren")} eigenen Zeitplan: ${examples}`,
  ],
  working: ["Calculating the effect", "正在计算影响", "Wirkung wird berechnet"],
  fill: ["The effect is previewed here before you save.", "保存之前，此处会显示影响。", "Hier sehen Sie die Wirkung, bevor Sie speichern."],

  // calendar
  calendar: ["Calendar", "日历", "Kalender"],
  change: ["Change…", "更改…", "Ändern…"],
  zone: ["Time zone", "时区", "Zeitzone"],
  zoneDefault: ["UTC (not chosen yet)", "UTC（尚未选择）", "UTC (noch nicht gewählt)"],
  season: ["Heating season", "采暖季", "Heizperiode"],
  allYear: ["all year", "全年", "ganzjährig"],
  seasonOf: (year: number) => [`Season of ${year}`, `${year} 年采暖季`, `Heizperiode ${year}`],
  calendarTitle: ["Change the calendar", "更改日历", "Kalender ändern"],
  calendarText: [
    "Every schedule with a time of day, and every rule “in season”, follows it.",
    "所有含时刻的计划以及“in season”规则都以此为准。",
    "Jeder Zeitplan mit einer Uhrzeit und jede Regel „in season“ richtet sich danach.",
  ],
  first: ["First day, such as 15 Nov", "首日，如 11-15", "Erster Tag, etwa 15.11."],
  last: ["Last day, such as 15 Mar", "末日，如 03-15", "Letzter Tag, etwa 15.03."],
  seasonHint: ["Every year. Both empty: it is always season.", "每年如此。两项皆空：全年为采暖季。", "Jedes Jahr. Beide leer: Es ist immer Heizperiode."],
  others: ["Overrides for single years", "采暖季不同的年份", "Abweichungen für einzelne Jahre"],
  from: ["First day", "首日", "Erster Tag"],
  to: ["Last day", "末日", "Letzter Tag"],
  addYear: ["Add a year", "添加年份", "Jahr hinzufügen"],
  dropYear: ["Remove", "删除", "Entfernen"],

  // schedules in words
  words: ["Schedule syntax", "计划的写法", "Schreibweise von Zeitplänen"],
  every: ["every 15 minutes; also 90s, 1h30m, 1d", "每 15 分钟；也可写 90s、1h30m、1d", "alle 15 Minuten; auch 90s, 1h30m, 1d"],
  daily: ["every day at this time", "每天此时", "täglich zu dieser Zeit"],
  monthly: ["every month on this day; last is the last day", "每月此日；last 表示最后一天", "monatlich an diesem Tag; last ist der letzte Tag"],
  cron: ["minute, hour, day, month, weekday", "分、时、日、月、星期", "Minute, Stunde, Tag, Monat, Wochentag"],
  inSeason: ["only in the heating season, or outside of it", "仅在采暖季内，或仅在采暖季外", "nur in der Heizperiode oder nur außerhalb"],
  within: ["on time if read within this period", "在此时间内抄到算按时", "pünktlich, wenn in dieser Frist abgelesen"],
  priority: ["read before other meters; low: after them", "先于其他热表抄读；low 表示后抄", "vor anderen Zählern ablesen; low: nach ihnen"],
  joined: ["Several are joined by a semicolon.", "多条规则用分号连接。", "Mehrere werden mit Semikolon verbunden."],
});
