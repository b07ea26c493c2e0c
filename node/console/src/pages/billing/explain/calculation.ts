import type { Charge } from "../../../api/generated/billing_pb";
import { unitName } from "../../../codes/bills";
import { decimal, price } from "../../../format/number";
import { w } from "./words";

/** `90 m² × 12.00 × 0.5 terms`; of a pool, `2,160.00 × 70 m² × 0.45 ÷ 200 m²` */
export function calculation({ quantity, unit, price: each, periods, per, pool, allQuantity }: Charge): string {
  const withUnit = (number: string) => unit && `${decimal(number)}\u00a0${unitName(unit)}`;
  const product = (factors: string[]) => factors.filter(Boolean).join(" × ");
  if (pool) return `${product([decimal(pool), withUnit(quantity), periods && decimal(periods)])} ÷ ${withUnit(allQuantity)}`;
  return product([withUnit(quantity), each && price(each), periods && w.periods(decimal(periods), per)]);
}
