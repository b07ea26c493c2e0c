// Values of readings in the units in which people speak of them: 609692400000 J is 169,359 kWh, or 609.692 GJ.
import type { Reading } from "../api/generated/admin_pb";
import { JOULES, energyUnit } from "../api/plant";
import { QUANTITIES } from "../codes/generated/quantities";
import { number } from "../format/number";

export type Quantity = keyof typeof QUANTITIES;

export const isQuantity = (name: string): name is Quantity => Object.hasOwn(QUANTITIES, name);

/** Those with one of these roles, in the order of their numbers. */
export const quantitiesOf = (...roles: string[]): Quantity[] => Object.keys(QUANTITIES).filter(isQuantity).filter((name) => roles.includes(QUANTITIES[name].role));

/** Energies are in the plant's unit. */
function unit(quantity: Quantity): readonly [name: string, size: number] {
  const { unit, size } = QUANTITIES[quantity];
  return unit === "kWh" ? [energyUnit.value, JOULES[energyUnit.value]] : [unit, size];
}

export const unitOf = (quantity: Quantity): string => unit(quantity)[0];

/** A value of the API, such as joules, in the unit that is shown. */
export const inUnit = (value: number, quantity: Quantity): number => value / unit(quantity)[1];

/** undefined where the meter did not say it. */
export function measured(reading: Reading, quantity: Quantity): number | undefined {
  const found = reading.values.find((value) => value.quantity === quantity);
  return found && inUnit(found.value, quantity);
}

/** As many decimals as these values have, so that a last zero stays; at most `most`. */
export function decimalsOf(values: readonly number[], most = 3): number {
  const has = (decimals: number) => values.every((value) => Math.abs(value - Number(value.toFixed(decimals))) < 1e-6);
  return [...Array(most).keys()].find(has) ?? most;
}

/** Of the newest of these values, with the decimals of all. */
export const newest = (values: readonly number[]): string => number(values.at(-1) ?? 0, decimalsOf(values));
