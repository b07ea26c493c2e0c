// How a line is, and where.
import { type Line, Line_Phase, LineCondition_State } from "../../api/generated/admin_pb";
import { reason } from "../../codes/reasons";
import type { Kind } from "../../parts/Mark";
import { w } from "./words";

/** Above it, slots are late or missed. */
const FULL_PERMILLE = 1_000;

export interface Condition {
  kind: Kind;
  text: string;
}

export function condition(line: Line): Condition {
  const { condition: known, loadPermille = 0, phase } = line;
  if (known?.state === LineCondition_State.DOWN) return { kind: "miss", text: reason(known.code) };
  if (phase === Line_Phase.ORPHAN) return { kind: "miss", text: reason("no-owner") };
  if (loadPermille > FULL_PERMILLE) return { kind: "late", text: w.tooSlow };
  if (known?.silent) return { kind: "some", text: w.some };
  if (known?.state === LineCondition_State.UP) return { kind: "ok", text: w.speaks };
  return { kind: "open", text: w.unknown };
}

/** As people speak of it: "S07 · harbour-east · 3". */
export function placeOf(line: Line): string {
  const { station, community, building } = line.spec?.labels ?? {};
  return [station, community, building].filter(Boolean).join(" · ");
}
