// What this page knows of the lines.
import { api } from "../../api/client";
import { ListLinesRequest_Order, type QuarterCounts } from "../../api/generated/admin_pb";

/** Lines on one page. */
export const ROWS = 50;
const QUARTERS_AN_HOUR = 4;
const HOURS = 24;

type Options = { signal: AbortSignal };

const ORDERS = { worst: ListLinesRequest_Order.WORST, station: ListLinesRequest_Order.PLACE, node: ListLinesRequest_Order.NODE };
export type Order = keyof typeof ORDERS;

/** The cluster searches, sorts and counts. Pages are numbered from 1. */
export const linesPage = (order: Order, sort: string, search: string, page: number, options: Options) =>
  api.lines.list({ order: ORDERS[order] ?? ORDERS.worst, sort, search, limit: ROWS, pageToken: String((page - 1) * ROWS) }, options);

/** By a line's name: which part of its readings was missed in each of the last 24 hours. */
export type Day = Map<string, (number | undefined)[]>;

export async function lastDay(lines: string[], options: Options): Promise<Day> {
  const reply = await api.ledger.recent({ lines }, options);
  return new Map(reply.lines.map((counts, at) => [lines[at]!, missedByHour(counts)]));
}

export function missedByHour({ onTime, late, backfilled, missed }: QuarterCounts): (number | undefined)[] {
  const first = missed.length - HOURS * QUARTERS_AN_HOUR;
  return Array.from({ length: HOURS }, (_, hour) => {
    const from = first + hour * QUARTERS_AN_HOUR;
    const sum = (counts: readonly number[]) =>
      counts.slice(from, from + QUARTERS_AN_HOUR).reduce((all, count) => all + count, 0);
    const due = [onTime, late, backfilled, missed].reduce((all, counts) => all + sum(counts), 0);
    return due > 0 ? sum(missed) / due : undefined;
  });
}
