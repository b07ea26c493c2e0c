// Why a slot was missed, in words.
import { said } from "../language/words";
import { MISSED } from "./generated/words";
import { reason } from "./reasons";

/** Of "wrong-meter: 11120000020001 answered". */
export const codeOf = (missed: string): string => missed.split(":")[0] ?? "";

export function missedName(missed: string): string {
  const code = codeOf(missed);
  return MISSED[code] ? said(MISSED[code]) : reason(code);
}
