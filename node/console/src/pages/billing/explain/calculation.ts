import type { Charge } from "../../../api/generated/billing_pb";
import { unitNameAfter } from "../../../codes/bills";
import { dayText } from "../../../format/calendar";
import { decimal, price } from "../../../format/number";
import { w } from "./words";

/** `90 m² × 12.00 × 0.5 terms`; of a pool, `2,160.00 × 70 m² × 0.45 ÷ 200 m²` */
export function calculation({ quantity, unit, price: each, periods, per, pool, allQuantity, bandAmount, term }: Charge): string {
  const withUnit = (number: string) => unit && `${decimal(number)}\u00a0${unitNameAfter(number, unit)}`;
  const product = (factors: string[]) => factors.filter(Boolean).join(" × ");
  if (pool) return `${product([decimal(pool), withUnit(quantity), periods && decimal(periods)])} ÷ ${withUnit(allQuantity)}`;
  const priced = product([withUnit(term?.quantity ?? quantity), each && price(each)]);
  const banded = bandAmount ? `(${decimal(bandAmount)} + ${priced})` : priced;
  if (!term) return product([banded, periods && w.periods(decimal(periods), per)]);
  const rate = term.heatCharge ? `${decimal(each)}\u00a0% × ${decimal(term.heatCharge)}` : priced;
  const whole = term.measure ? `${decimal(term.degrees || "0")}\u00a0K × ${rate} → ${decimal(term.due)}` : banded;
  const billed = Number(term.billed);
  if (billed === 0) return whole;
  return billed > 0 ? w.lessBilled(whole, decimal(term.billed)) : w.plusCredited(whole, decimal(term.billed.slice(1)));
}

/** The highest days of a capacity, or the mean temperature of a bonus. */
export function basis({ peakDays, term }: Charge): string {
  const unit = term?.measure === "return" ? "°C" : "K";
  if (term?.figure) return w.againstReference(`${decimal(term.figure)}\u00a0${unit}`, `${decimal(term.reference)}\u00a0${unit}`);
  return peakDays.map(({ day, kw }) => `${dayText(day)}: ${decimal(kw)}\u00a0kW`).join(", ");
}
