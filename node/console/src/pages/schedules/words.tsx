import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Schedules", "抄表计划"],
  answer: (following: number, policies: number) => [
    `${counted(following, "meter")} ${following === 1 ? "follows" : "follow"} ${counted(policies, "policy", "policies")}; all others have a schedule of their own, or their line's`,
    `${number(following)} 块热表按 ${number(policies)} 条策略抄读，其余按自身或线路的计划`,
  ],
  noneFollows: [
    "No meter follows a policy: each has a schedule of its own, or its line's",
    "没有热表按策略抄读：均有自身或线路的计划",
  ],
  noPolicies: [
    "No policies: every meter is read by its own schedule, or its line's, or every 15 minutes",
    "没有策略：热表按自身或线路的计划抄读，否则每 15 分钟一次",
  ],

  // policies
  policies: ["Policies", "策略"],
  policiesText: [
    "A policy is one schedule for many meters. If several select a meter, the first one applies. A meter with its own schedule follows none.",
    "一条策略为多块热表规定同一计划。若多条策略选中同一热表，以排在前面的为准。有自身计划的热表不受影响。",
  ],
  add: ["Add a policy", "添加策略"],
  rank: ["Rank", "次序"],
  name: ["Name", "名称"],
  selector: ["Selector", "适用范围"],
  schedule: ["Schedule", "计划"],
  selects: ["Selects", "选中"],
  following: ["Followed by", "按此抄读"],
  actions: ["Actions", "操作"],
  allMeters: ["all meters", "全部热表"],
  none: ["None yet.", "暂无。"],

  // one policy
  addTitle: ["Add a policy", "添加策略"],
  editTitle: (name: string) => [`Change ${name}`, `更改 ${name}`],
  selectorHint: ["name=* selects all; several conditions are joined by a comma", "name=* 表示全部；多个条件用逗号连接"],
  taken: ["A policy with this name exists. Edit it, or choose another name.", "已有同名策略：请更改该策略，或换一个名称。"],
  rankHint: ["the lowest rank wins", "数字小的优先"],
  save: ["Save", "保存"],
  leave: ["Cancel", "不做更改"],
  remove: ["Remove…", "删除…"],
  removeTitle: (name: string) => [`Remove ${name}?`, `删除 ${name}？`],
  removeText: [
    "Its meters follow the next policy that selects them, else their line, else they are read every 15 minutes.",
    "其热表改按下一条选中它们的策略抄读；若没有，则按线路的计划，否则每 15 分钟一次。",
  ],
  removeAct: (name: string) => [`Remove ${name}`, `删除 ${name}`],

  // the effect
  effect: (meters: number, of: number) => [
    `${number(meters)} of ${counted(of, "meter")} will be rescheduled`,
    `${number(of)} 块热表中 ${number(meters)} 块的抄读时间会改变`,
  ],
  noEffect: (of: number) => [
    `None of the ${counted(of, "meter")} will be rescheduled`,
    `${number(of)} 块热表的抄读时间都不变`,
  ],
  own: (meters: number, examples: string) => [
    `${counted(meters, "selected meter")} ${meters === 1 ? "keeps a schedule of its" : "keep a schedule of their"} own: ${examples}`,
    `选中的热表中 ${number(meters)} 块保留自身计划：${examples}`,
  ],
  working: ["Calculating the effect", "正在计算影响"],
  fill: ["The effect is previewed here before you save.", "保存之前，此处会显示影响。"],

  // calendar
  calendar: ["Calendar", "日历"],
  change: ["Change…", "更改…"],
  zone: ["Time zone", "时区"],
  season: ["Heating season", "采暖季"],
  allYear: ["all year", "全年"],
  seasonOf: (year: number) => [`Season of ${year}`, `${year} 年采暖季`],
  calendarTitle: ["Change the calendar", "更改日历"],
  calendarText: [
    "Every schedule with a time of day, and every rule “in season”, follows it.",
    "所有含时刻的计划以及“in season”规则都以此为准。",
  ],
  first: ["First day, such as 11-15", "首日，如 11-15"],
  last: ["Last day, such as 03-15", "末日，如 03-15"],
  seasonHint: ["Every year. Both empty: it is always season.", "每年如此。两项皆空：全年为采暖季。"],
  others: ["Overrides for single years", "采暖季不同的年份"],
  from: ["First day", "首日"],
  to: ["Last day", "末日"],
  addYear: ["Add a year", "添加年份"],
  dropYear: ["Remove", "删除"],

  // schedules in words
  words: ["Schedule syntax", "计划的写法"],
  every: ["every 15 minutes; also 90s, 1h30m, 1d", "每 15 分钟；也可写 90s、1h30m、1d"],
  daily: ["every day at this time", "每天此时"],
  monthly: ["every month on this day; last is the last day", "每月此日；last 表示最后一天"],
  cron: ["minute, hour, day, month, weekday", "分、时、日、月、星期"],
  inSeason: ["only in the heating season, or outside of it", "仅在采暖季内，或仅在采暖季外"],
  within: ["on time if read within this period", "在此时间内抄到算按时"],
  priority: ["read before other meters; low: after them", "先于其他热表抄读；low 表示后抄"],
  joined: ["Several are joined by a semicolon.", "多条规则用分号连接。"],
});
