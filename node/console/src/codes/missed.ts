// Why a slot was missed, as the ledger says it. In English the code is shown, since the manual is searched by it.
import { language } from "../language/words";
import { reason } from "./reasons";

/** Those that are no reason of a silent meter, or mean something else there. */
const CHINESE: Readonly<Record<string, string>> = {
  "line-down": "线路不通",
  "node-stalled": "节点停顿",
  "no-time": "线路来不及抄读",
  "spool-pressure": "节点缓存将满",
  "spool-damaged": "节点缓存损坏",
  disabled: "热表已停用",
  rescheduled: "抄表计划已变更",
  "duty-ended": "抄表任务已结束",
  "node-lost": "节点失联",
  "database-rollback": "数据库曾回退",
  unaccounted: "没有记录",
  "not-read": "未抄读",
};

/** Of "wrong-meter: 11120000020001 answered". */
export const codeOf = (missed: string): string => missed.split(":")[0] ?? "";

export function missedName(missed: string): string {
  const code = codeOf(missed);
  return language.value === "zh" ? (CHINESE[code] ?? reason(code)) : missed;
}
