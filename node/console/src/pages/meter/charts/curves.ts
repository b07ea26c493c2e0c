// Which curves there are, and their points. Where a slot was missed, or a meter was not due, its line is broken.
import type { Reading } from "../../../api/generated/admin_pb";
import { breaks } from "../../../parts/lines/breaks";
import { type Quantity, measured, quantitiesOf, unitOf } from "../../../parts/measured";
import { quantityName } from "../../../parts/quantityNames";
import { w } from "../words";

export interface Curve {
  quantity: Quantity;
  /** A colour of tokens.css. */
  colour: string;
  /** At the line's end, behind its newest value. */
  name: string;
}

export interface Plot {
  title: string;
  unit: string;
  curves: Curve[];
  fromZero: boolean;
}

export function plots(readings: readonly Reading[]): Plot[] {
  const has = (quantity: Quantity) => readings.some((reading) => measured(reading, quantity) !== undefined);
  const amount = (quantity: Quantity): Plot => ({
    title: quantityName(quantity),
    unit: unitOf(quantity),
    curves: [{ quantity, colour: "--heat", name: "" }],
    fromZero: unitOf(quantity) !== "°C",
  });
  const water: Curve[] = [
    { quantity: "supply_temp", colour: "--supply", name: w.supplyEnd },
    { quantity: "return_temp", colour: "--return", name: w.returnEnd },
  ];
  const room: Curve[] = [
    { quantity: "room_temp", colour: "--supply", name: w.roomEnd },
    { quantity: "target_temp", colour: "--return", name: w.targetEnd },
  ];
  const pressure: Curve[] = [
    { quantity: "supply_pressure", colour: "--supply", name: w.supplyEnd },
    { quantity: "return_pressure", colour: "--return", name: w.returnEnd },
  ];
  const arranged = [
    amount("allocator_units"),
    amount("power"),
    amount("flow"),
    { title: w.temperature, unit: "°C", curves: water, fromZero: false },
    { title: w.pressure, unit: unitOf("supply_pressure"), curves: pressure, fromZero: false },
    { title: quantityName("room_temp"), unit: "°C", curves: room, fromZero: false },
  ];
  // The band between supply and return shows their difference.
  const isDrawn = (quantity: Quantity) => quantity === "temp_difference" || arranged.some(({ curves }) => curves.some((curve) => curve.quantity === quantity));
  const all = [...arranged, ...quantitiesOf("present").filter((quantity) => !isDrawn(quantity)).map(amount)];
  return all
    .map((plot) => ({ ...plot, curves: plot.curves.filter((curve) => has(curve.quantity)) }))
    .filter((plot) => plot.curves.length > 0);
}

/** Moments, ms, and the values of each quantity at them; null breaks the line. */
export interface Points {
  at: number[];
  values: Map<Quantity, (number | null)[]>;
}

export function points(readings: readonly Reading[], quantities: readonly Quantity[]): Points {
  const isBroken = breaks(readings.map(({ bookedAt }) => bookedAt));
  const found: Points = { at: [], values: new Map(quantities.map((quantity) => [quantity, []])) };
  const put = (at: number, value: (quantity: Quantity) => number | null) => {
    found.at.push(at);
    for (const [quantity, values] of found.values) values.push(value(quantity));
  };
  for (const [index, reading] of readings.entries()) {
    put(reading.bookedAt, (quantity) => (reading.missed ? null : (measured(reading, quantity) ?? null)));
    if (isBroken[index]) put(reading.bookedAt + 1, () => null);
  }
  return found;
}
