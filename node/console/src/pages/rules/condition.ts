// What a rule says, in the language of the page.
import type { AlarmRule } from "../../api/generated/admin_pb";
import { decimal } from "../../format/number";
import { quantityName } from "../../parts/quantityNames";
import { durationOf } from "./draft";
import { w } from "./words";

/** `Supply temperature below 50 °C for 30 min` */
export function conditionText({ quantity, below, above, state, unit, durationMs }: AlarmRule): string {
  const broken = state ? w.isIn(quantity, state) : (below ? w.isBelow : w.isAbove)(quantityName(quantity), `${decimal(below || above)} ${unit}`);
  const { duration, timeUnit } = durationOf(durationMs);
  return durationMs > 0 ? w.lasts(broken, `${decimal(duration)} ${w[timeUnit]}`) : broken;
}

/** Where it clears, and when it holds. */
export const detailsText = ({ clearsAt, unit, inSeason, whileFlowing }: AlarmRule): string =>
  [clearsAt && w.clears(`${decimal(clearsAt)} ${unit}`), inSeason && w.inSeason, whileFlowing && w.whileFlowing].filter(Boolean).join(" · ");
