// The present values of a place: their names, units and decimals.
import type { PlaceNow, PresentValue } from "../../api/generated/heat_pb";
import { decimalsFor, shown } from "../heat/figures";
import { w } from "./words";

export interface Quantity {
  key: "power" | "flow" | "supply" | "return" | "deltaT";
  unit: string;
  of: (place: PlaceNow) => PresentValue | undefined;
}

export const POWER: Quantity = { key: "power", unit: "kW", of: (place) => place.powerKw };

export const QUANTITIES: readonly Quantity[] = [
  POWER,
  { key: "flow", unit: "m³/h", of: (place) => place.flowM3PerHour },
  { key: "supply", unit: "°C", of: (place) => place.supplyCelsius },
  { key: "return", unit: "°C", of: (place) => place.returnCelsius },
  { key: "deltaT", unit: "K", of: (place) => place.deltaTKelvin },
];

/** From so many kW on, power is shown in MW. */
const MEGAWATTS_FROM = 10_000;
/** The cluster gives no more. */
const DECIMALS_MAX = 3;

/** The unit in which values up to `most` are shown, and what they are divided by. */
export const scaled = (unit: string, most: number) => (unit === "kW" && most >= MEGAWATTS_FROM ? { unit: "MW", divisor: 1_000 } : { unit, divisor: 1 });

/** A dash where there is no value. */
export function written(quantity: Quantity, place: PlaceNow): { text: string; unit: string } {
  const value = quantity.of(place)?.value;
  const { unit, divisor } = scaled(quantity.unit, value ?? 0);
  const number = value === undefined ? undefined : value / divisor;
  return { text: shown(number, Math.min(DECIMALS_MAX, decimalsFor(unit, [number]))), unit };
}

/** Why a place lacks a value. */
export function whyAbsent(place: PlaceNow): string {
  if (place.flowM3PerHour?.value === 0) return w.noFlow;
  return place.powerKw || place.state === "none" ? w.notMeasured : w.noReading;
}
