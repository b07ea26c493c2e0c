// What the last day looked like. Everything that this page knows of the past comes through `history`.
import { api } from "../../api/client";
import {
  type LedgerGroup,
  LedgerGroupSchema,
  type QuarterCounts,
  type RecentReply,
} from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { now, plantZone } from "../../format/clock";
import { dayBegins, dayNumber } from "../../format/zoned";

const QUARTER = 15 * 60_000;
const DAY = 24 * 3_600_000;

/** How many meters were not read in a span of time; undefined: nothing was due, or nothing is known. */
export type Column = number | undefined;

export interface History {
  /** When the first column begins, and how long each lasts, ms. */
  begins: number;
  columnMs: number;
  /** The last 24 hours; the last column is not over. */
  columns: Column[];
  /** The same time of day a day earlier. */
  dayEarlier: Column[];
  /** Readings since midnight, and by this time of the day before. */
  today: LedgerGroup;
  yesterday: LedgerGroup;
}

const total = (counts: QuarterCounts, at: number): number =>
  counts.onTime[at]! + counts.late[at]! + counts.backfilled[at]! + counts.missed[at]!;

export type Hours = Pick<History, "begins" | "columnMs" | "columns">;

/** The last 24 hours of which nothing is known: the causes still say since when they are. */
export function unknownHours(moment: number): Hours {
  const begins = moment - (moment % QUARTER) + QUARTER - DAY;
  return { begins, columnMs: QUARTER, columns: Array.from({ length: DAY / QUARTER }, () => undefined) };
}

/** The answer of the cluster as this page draws it, at `moment`; its day began at `midnight`. */
export function drawn({ begins, knownSince, all }: RecentReply, moment: number, midnight: number): History {
  const counts = all!;
  const quarters = counts.missed.map((_, at) => at);
  const half = quarters.length / 2;
  const isKnown = (at: number) => begins + at * QUARTER >= knownSince && total(counts, at) > 0;
  const columns = quarters.map((at): Column => (isKnown(at) ? counts.metersUnread[at]! : undefined));
  const sum = (from: number, to: number): LedgerGroup => {
    const within = quarters.filter((at) => begins + at * QUARTER >= from && begins + at * QUARTER < to);
    const all = (numbers: number[]) => within.reduce((all, at) => all + numbers[at]!, 0);
    const [onTime, late, backfilled, missed] = [counts.onTime, counts.late, counts.backfilled, counts.missed].map(all);
    return message(LedgerGroupSchema, { onTime, late, backfilled, missed, due: onTime! + late! + backfilled! + missed! });
  };
  return {
    begins: begins + half * QUARTER,
    columnMs: QUARTER,
    columns: columns.slice(half),
    dayEarlier: columns.slice(0, half),
    today: sum(midnight, moment),
    yesterday: sum(midnight - DAY, moment - DAY),
  };
}

/** null: nothing is known, since there is no database. */
export async function history(signal: AbortSignal): Promise<History | null> {
  const [moment, zone] = [now(), plantZone.value];
  const reply = await api.ledger.recent({}, { signal });
  return reply.knownSince ? drawn(reply, moment, dayBegins(dayNumber(moment, zone), zone)) : null;
}
