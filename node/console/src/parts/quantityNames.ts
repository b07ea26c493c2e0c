// The names of quantities, by their names in the API.
import { QUANTITIES } from "../codes/generated/quantities";
import { said } from "../language/words";
import { isQuantity } from "./measured";

/** A named point, and a quantity that this console does not know, keep their names. */
export function quantityName(quantity: string): string {
  if (quantity === "energy_per_area") return said(["Energy per floor area", "单位面积耗热", "Energie je Wohnfläche"]);
  return isQuantity(quantity) ? said(QUANTITIES[quantity].labels) : quantity;
}
