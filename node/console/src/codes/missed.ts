// Why a slot was missed, as the ledger says it. In English the code is shown, since the manual is searched by it.
import { language, said } from "../language/words";
import { MISSED } from "./generated/words";
import { reason } from "./reasons";

/** Of "wrong-meter: 11120000020001 answered". */
export const codeOf = (missed: string): string => missed.split(":")[0] ?? "";

export function missedName(missed: string): string {
  const code = codeOf(missed);
  if (language.value === "en") return missed;
  return MISSED[code] ? said(MISSED[code]) : reason(code);
}
