// Why a slot was missed, as the ledger says it. In English the code is shown, since the manual is searched by it.
import { language } from "../language/words";
import { reason } from "./reasons";
import { type Glossary, lookUp } from "./terms";

/** Those that are no reason of a silent meter, or mean something else there. */
const MISSED: Glossary = {
  "line-down": ["线路不通", "Linie ausgefallen"],
  "node-stalled": ["节点停顿", "Knoten stockte"],
  "no-time": ["线路来不及抄读", "Linie überlastet"],
  "spool-pressure": ["节点缓存将满", "Puffer fast voll"],
  "spool-damaged": ["节点缓存损坏", "Puffer beschädigt"],
  disabled: ["热表已停用", "Zähler deaktiviert"],
  rescheduled: ["抄表计划已变更", "Zeitplan geändert"],
  "duty-ended": ["抄表任务已结束", "Ableseauftrag beendet"],
  "node-lost": ["节点失联", "Knoten verloren"],
  "database-rollback": ["数据库曾回退", "Datenbank zurückgesprungen"],
  unaccounted: ["没有记录", "kein Eintrag"],
  "not-read": ["未抄读", "nicht abgelesen"],
};

/** Of "wrong-meter: 11120000020001 answered". */
export const codeOf = (missed: string): string => missed.split(":")[0] ?? "";

export function missedName(missed: string): string {
  const code = codeOf(missed);
  return language.value === "en" ? missed : (lookUp(MISSED, code) ?? reason(code));
}
