// The days of a meter as the charts show them. The cluster gives one step for each day, with its validated consumption.
import { type Reading, ReadingSchema, type SeriesCounter, type SeriesStep } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { inUnit } from "../../parts/measured";
import type { Used } from "./charts/used";

const DAY = 86_400_000;
/** The cluster works a day out some hours after its end. */
const SETTLES = 2 * DAY;

const missedDay = (slot: number): Reading => message(ReadingSchema, { slot, bookedAt: slot, kind: "scheduled", missed: "not-read" });

/** Heat, or the cooling of a meter that counts no heat. */
export const energyOf = ({ counters }: SeriesStep): SeriesCounter | undefined =>
  counters.find(({ quantity }) => quantity === "energy") ?? counters.find(({ quantity }) => quantity === "cooling_energy");

function means(step: SeriesStep): Reading {
  // A day of an imported history was not polled, and is no gap.
  if (step.readings === 0 && !["measured", "manual"].includes(energyOf(step)?.status ?? "")) return missedDay(step.begin);
  const values = step.ranges.map(({ quantity, mean, unit }) => ({ quantity, value: mean, unit }));
  return message(ReadingSchema, { slot: step.begin, bookedAt: step.begin, kind: "scheduled", values });
}

/** The means of each day, and a missed reading for each day without one. `newest` is the slot that was read last. */
export function dailyMeans(steps: readonly SeriesStep[], now: number, newest = 0): Reading[] {
  const known = Math.max(steps.at(-1)?.end ?? now, newest);
  const silent = now - known > SETTLES ? Math.round((now - known) / DAY) : 0;
  return [...steps.map(means), ...Array.from({ length: silent }, (_, day) => missedDay(known + day * DAY))];
}

/** In the plant's unit. A held day is there even without an amount. */
export function dailyUse(steps: readonly SeriesStep[]): Used[] {
  return steps.flatMap((step) => {
    const { used, status } = energyOf(step) ?? {};
    if (used === undefined && status !== "held") return [];
    return [{ from: step.begin, to: step.end, amount: inUnit(used ?? 0, "energy"), isOne: true, status }];
  });
}

/** A step of up to 75 minutes is one hour: its readings may be late. */
const ONE_HOUR = 4_500_000;

export const hourlyUse = (steps: readonly SeriesStep[]): Used[] => dailyUse(steps).map((used) => ({ ...used, isOne: used.to - used.from < ONE_HOUR }));
