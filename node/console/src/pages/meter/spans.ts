import { moments, twelveMonthsBegin } from "../../format/days";

/** How far back the charts go. */
export type Span = "day" | "week" | "month" | "year";

export const DAYS: Readonly<Record<Span, number>> = { day: 1, week: 7, month: 30, year: 365 };

const MINUTE = 60_000;
const DAY = 86_400_000;
const PARTS_OF_A_DAY = [10 * MINUTE, 60 * MINUTE, 360 * MINUTE];

/** How much time the charts show, ms. Of a new meter it is less than the day: its readings would all be in one pixel. */
export function lengthOf(span: Span, sinceFirstSlot = Infinity): number {
  const shorter = span === "day" ? PARTS_OF_A_DAY.find((length) => length >= sinceFirstSlot) : undefined;
  return shorter ?? (DAYS[span] ?? 1) * DAY;
}

/** A year is twelve months of the calendar, ms. */
export function yearBegins(now: number, zone: string): number {
  const first = twelveMonthsBegin(now, zone);
  return moments({ first, last: first }, zone)?.from ?? now;
}

/** A curve needs at least so many readings. */
const POINTS = 8;

/** The shortest span that shows curves of a meter with these slots. */
export function usualSpan(slots: readonly { begin: number; end: number }[]): Span {
  const [before, last] = slots.slice(-2);
  const every = last ? last.begin - (before?.begin ?? 0) : before ? before.end - before.begin : 0;
  return (["day", "week", "month"] as const).find((span) => DAYS[span] * DAY >= POINTS * every) ?? "year";
}
