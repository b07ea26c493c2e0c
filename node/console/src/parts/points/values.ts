// The values of named points.
import type { Point, Reading } from "../../api/generated/admin_pb";
import { number } from "../../format/number";
import { decimalsOf } from "../measured";

const MILLION = 1_000_000;
const DECIMALS_MAX = 6;

export const pointOf = (reading: Reading, name: string): Point | undefined => reading.points.find((point) => point.name === name);

/** In its unit; 0 or 1 for a point with states. undefined where the device has no sensor. */
export const pointValue = (point?: Point): number | undefined => (point?.millionths === undefined ? undefined : point.millionths / MILLION);

/** Its state, or its number without the unit, with the decimals that it has in `readings`. */
export function pointText(point: Point, readings: readonly Reading[]): string {
  const values = readings.map((reading) => pointValue(pointOf(reading, point.name))).filter((value) => value !== undefined);
  return point.state || number(pointValue(point) ?? 0, decimalsOf(values, DECIMALS_MAX));
}
