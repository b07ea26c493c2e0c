// Values of readings in the units in which people speak of them: 609692400000 J is 169,359 kWh, or 609.692 GJ.
import type { Reading } from "../api/generated/admin_pb";
import { JOULES, energyUnit } from "../api/plant";
import { number } from "../format/number";

const UNITS = {
  volume: ["m³", 1_000_000],
  power: ["kW", 1_000_000],
  flow: ["m³/h", 1_000_000],
  supply_temp: ["°C", 1_000],
  return_temp: ["°C", 1_000],
  temp_difference: ["K", 1_000],
  due_volume: ["m³", 1_000_000],
  // They compare radiators, and have no physical unit.
  allocator_units: ["", 1_000],
  due_allocator_units: ["", 1_000],
  room_temp: ["°C", 1_000],
  radiator_temp: ["°C", 1_000],
  target_temp: ["°C", 1_000],
  humidity: ["%", 1_000],
  valve_percent: ["%", 1],
} as const;

const ENERGIES = ["energy", "cooling_energy", "due_energy", "due_cooling_energy"] as const;
type Energy = (typeof ENERGIES)[number];

export type Quantity = keyof typeof UNITS | Energy;

const isEnergy = (quantity: Quantity): quantity is Energy => ENERGIES.includes(quantity as Energy);

const unit = (quantity: Quantity): readonly [name: string, size: number] =>
  isEnergy(quantity) ? [energyUnit.value, JOULES[energyUnit.value]] : UNITS[quantity];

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
