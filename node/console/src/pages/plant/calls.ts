// What this page asks the cluster for.
import { api } from "../../api/client";
import type { LedgerGroup, Meter, Reading, SilentMeter } from "../../api/generated/admin_pb";
import { now, plantZone } from "../../format/clock";
import { dayBegins, dayNumber } from "../../format/zoned";

type Options = { signal: AbortSignal };

/** A page shows so many meters at most: a house has fewer. */
export const MOST_METERS = 500;
const DAYS = 7;
/** The newest readings come first: so many for each meter have at least its newest one. */
const READINGS_EACH = 3;

export const placesIn = (within: string, options: Options) => api.meters.listPlaces({ within }, options);

export interface House {
  meters: Meter[];
  /** By the meter's name: its newest reading that was not missed. */
  readings: Map<string, Reading>;
  silent: Map<string, SilentMeter>;
}

/** The meters of a place, with what they said last. */
export async function house(selector: string, sort: string, options: Options): Promise<House> {
  const { meters, silent } = await api.meters.list({ selector, sort, limit: MOST_METERS, withSilent: true }, options);
  const limit = READINGS_EACH * meters.length;
  const newest = limit ? (await api.readings.list({ selector, limit }, options)).readings : [];
  const read = newest.filter((reading) => !reading.missed).toReversed();
  return { meters, readings: new Map(read.map((reading) => [reading.meter, reading])), silent: new Map(silent.map((meter) => [meter.meter, meter])) };
}

export interface Day {
  begins: number;
  slots: LedgerGroup;
}

/** The newest first. */
export async function lastDays(selector: string, options: Options): Promise<{ days: Day[]; countedAt: number }> {
  const zone = plantZone.value;
  const from = dayBegins(dayNumber(now(), zone) - DAYS + 1, zone);
  const { groups, countedAt } = await api.ledger.summary({ span: { from, selector }, by: ["day"] }, options);
  // `2026-12-17`
  const begins = (group: LedgerGroup) => dayBegins(Date.parse(group.names[0] ?? "") / 86_400_000, zone);
  return { days: groups.map((slots) => ({ begins: begins(slots), slots })).reverse(), countedAt };
}
