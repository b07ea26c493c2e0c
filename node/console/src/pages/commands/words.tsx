import type { ComponentChildren } from "preact";
import { counted, number } from "../../format/number";
import { type Both, words } from "../../language/words";

const valves = (n: number) => counted(n, "valve");

/** What becomes of a meter that answers. */
const DOES: Readonly<Record<string, Both<string>>> = {
  "read-now": ["is read", "抄读"],
  "valve-close": ["closes", "关阀"],
  "valve-open": ["opens", "开阀"],
  "valve-percent": ["moves", "调节阀门"],
  "set-clock": ["clock is set", "校时"],
  "application-reset": ["is reset", "复位"],
};

export const w = words({
  title: ["Commands", "指令"],
  quiet: ["No commands running", "没有正在执行的指令"],
  busy: (running: number, queued: number) => [
    [running && `${number(running)} running`, queued && `${number(queued)} waiting`].filter(Boolean).join(", "),
    [running && `${number(running)} 条执行中`, queued && `${number(queued)} 条等待`].filter(Boolean).join("，"),
  ],

  // one of them, or many together
  asked: (at: string, by: string) => [by ? `Submitted at ${at} by ${by}` : `Submitted at ${at}`, by ? `${by} 于 ${at} 下达` : `${at} 下达`],
  pace: (perMinute: number) => [`at most ${number(perMinute)} per minute`, `每分钟最多 ${number(perMinute)} 个`],
  paused: (since: string) => [`paused since ${since}`, `自 ${since} 起暂停`],
  second: ["awaiting approval by a second person", "等待另一人确认后继续"],
  pause: ["Pause", "暂停"],
  resume: ["Resume", "继续"],
  cancelWaiting: (n: number) => [n === 1 ? "Cancel 1 queued command" : `Cancel ${number(n)} queued commands`, `取消等待的 ${number(n)} 条`],
  cancelTitle: (n: number) => [`Cancel ${counted(n, "command")}?`, `取消 ${number(n)} 条指令？`],
  cancelText: ["Commands that have started will finish.", "已开始执行的不受影响。"],
  keep: ["Keep commands", "保持不变"],
  cancel: ["Cancel command", "取消指令"],
  all: ["All commands", "全部指令"],
  progress: ["Progress", "进度"],

  // asking many
  comma: [", ", "，"],
  many: ["Batch command", "批量下达指令"],
  which: ["Meters", "选择热表"],
  what: ["Action", "操作"],
  percent: ["Percent", "开度 %"],
  perMinute: ["Max. per minute", "每分钟最多"],
  asMany: ["no limit", "不限"],
  until: ["Deadline", "最晚开始"],
  usual: ["default", "默认"],
  hours: (n: number) => [counted(n, "hour"), `${number(n)} 小时`],
  days: (n: number) => [counted(n, "day"), `${number(n)} 天`],
  plant: ["Whole plant", "整个热网"],
  within: ["Back", "返回"],
  place: ["Location", "位置"],
  region: ["Region", "区域"],
  station: ["Station", "换热站"],
  community: ["Community", "小区"],
  building: ["Building", "楼栋"],
  unit: ["Unit", "单元"],
  household: ["Household", "住户"],
  meters: ["Meters", "热表"],
  silent: ["Silent", "缺抄"],
  lines: ["Lines", "线路"],
  meter: ["Meter", "热表"],
  line: ["Line", "线路"],
  becomes: ["Expected result", "将会如何"],
  willTry: (until: string) => [`silent: retried until ${until}, then expires`, `无应答：尝试至 ${until}，之后过期`],
  does: (action: string) => [DOES[action]?.[0] ?? "", DOES[action]?.[1] ?? ""],
  moreMeters: (n: number) => [`${number(n)} more`, `还有 ${number(n)} 块`],
  noPlaces: ["Enter a selector, such as station=S1,building=12", "请输入选择条件，例如 station=S1,building=12"],

  // what it would do
  effect: ["Preview", "执行预览"],
  choose: ["Choose a location or enter a selector. Nothing is sent until you confirm the preview.", "请选择位置，或输入选择条件。确认预览之前不会发送任何指令。"],
  counting: ["Calculating…", "正在计算…"],
  selected: ["Selected", "已选"],
  on: (meters: number, lines: number) => [`${counted(meters, "meter")} on ${counted(lines, "line")}`, `${number(meters)} 块热表，${number(lines)} 条线路`],
  cannot: ["Skipped", "不参与"],
  such: (n: number, why: string, example: string) => [`${number(n)}, such as ${example}: ${why}`, `${number(n)} 块，例如 ${example}：${why}`],
  silentNow: ["Silent, will be tried", "无应答，仍会尝试"],
  takes: ["Minimum duration", "至少需要"],
  last: ["Deadline", "最晚开始于"],
  reason: ["Reason (for the audit log)", "原因（记入审计日志）"],

  "valve-close": (n: number) => [`Close ${valves(n)}`, `关闭 ${number(n)} 个阀门`],
  "valve-open": (n: number) => [`Open ${valves(n)}`, `打开 ${number(n)} 个阀门`],
  "valve-percent": (n: number) => [`Move ${valves(n)}`, `调节 ${number(n)} 个阀门`],
  "read-now": (n: number) => [`Read ${counted(n, "meter")} now`, `立即抄读 ${number(n)} 块`],
  "set-clock": (n: number) => [`Set ${counted(n, "clock")}`, `校准 ${number(n)} 个时钟`],
  "application-reset": (n: number) => [`Reset ${counted(n, "meter")}`, `复位 ${number(n)} 块热表`],

  // earlier ones
  earlier: ["History", "历史指令"],
  askedAt: ["Submitted", "时间"],
  action: ["Action", "操作"],
  result: ["Result", "结果"],
  by: ["By", "下达人"],
  ofMany: (n: number, where: string) => [`${number(n)} of ${where}`, `${where} 的 ${number(n)} 块`],
  atLeast: (n: number, such: string) => [`${number(n)} or more, such as ${such}`, `${such} 等至少 ${number(n)} 块`],
  older: ["Show older", "显示更早的"],
  none: ["No commands yet.", "还没有下达过指令。"],
  noHistory: (error: string) => [
    `Only recent commands are shown: the database is unavailable (${error}).`,
    `仅显示最近结束的指令：数据库没有响应（${error}）。`,
  ],

  // one
  state: ["State", "状态"],
  ended: ["Ended", "结束"],
  steps: ["History", "执行过程"],
  byNode: (what: ComponentChildren, node: string) => [
    <>
      {what} by {node}
    </>,
    <>
      {what}（{node}）
    </>,
  ],
  count: (n: number) => [counted(n, "meter"), `${number(n)} 块热表`],
});
