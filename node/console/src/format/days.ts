// Days as people give them: from 2026-11-01 to 2026-11-30, both counted. In the API a period ends with the day after its last one.
import { said } from "../language/words";
import { dayText } from "./calendar";
import { civil, dayBegins, dayNumber } from "./zoned";

const DAY = 86_400_000;

export interface Days {
  first: string;
  last: string;
}

const written = (day: number): string => new Date(day * DAY).toISOString().slice(0, 10);
const numbered = (day: string): number => Date.parse(`${day}T00:00Z`) / DAY;

/** The first midnight, and the one after the last day, ms; undefined where these are no days. */
export function moments({ first, last }: Days, zone: string): { from: number; to: number } | undefined {
  const [begin, end] = [numbered(first), numbered(last)];
  if (!Number.isFinite(begin) || !Number.isFinite(end)) return undefined;
  return { from: dayBegins(begin, zone), to: dayBegins(end + 1, zone) };
}

export function lastMonth(now: number, zone: string): Days {
  const { year, month } = civil(now, zone);
  return { first: written(Date.UTC(year, month - 2, 1) / DAY), last: written(Date.UTC(year, month - 1, 0) / DAY) };
}

/** The first day of the twelve months that end with yesterday's. */
export function twelveMonthsBegin(now: number, zone: string): string {
  const { year, month, day } = civil(now, zone);
  return written(Date.UTC(year, month - (day === 1 ? 13 : 12), 1) / DAY);
}

/** Until yesterday; undefined on the first day of a month. */
export function thisMonth(now: number, zone: string): Days | undefined {
  const { year, month, day } = civil(now, zone);
  if (day === 1) return undefined;
  return { first: written(Date.UTC(year, month - 1, 1) / DAY), last: written(dayNumber(now, zone) - 1) };
}

/** Empty for what is no day, such as an open end. */
const shifted = (day: string, by: number): string => (Number.isFinite(numbered(day)) ? written(numbered(day) + by) : "");

/** The seven days that end today. */
export function lastSevenDays(now: number, zone: string): Days {
  const today = dayNumber(now, zone);
  return { first: written(today - 6), last: written(today) };
}

export const dayAfter = (day: string): string => shifted(day, 1);
export const dayBefore = (day: string): string => shifted(day, -1);

/** The day of a moment. */
export const dayOf = (ms: number, zone: string): string => written(dayNumber(ms, zone));

/** The days of a month such as 2026-11. */
export function monthDays(month: string): Days {
  const [year = 0, number = 0] = month.split("-").map(Number);
  return { first: `${month}-01`, last: written(Date.UTC(year, number, 0) / DAY) };
}

/** A period of the API, by its first and its last day. Either end may be open. */
export function period({ from, to }: { from: string; to: string }): string {
  const [first, last] = [dayText(from), dayText(dayBefore(to))];
  if (from && to) return first === last ? first : said([`${first} to ${last}`, `${first} 至 ${last}`, `${first} bis ${last}`]);
  if (from) return said([`from ${first}`, `${first} 起`, `ab ${first}`]);
  return to ? said([`until ${last}`, `至 ${last}`, `bis ${last}`]) : said(["always", "不限", "immer"]);
}

/** So many months that are over, the last one first: 2026-11, 2026-10 .. */
export function pastMonths(now: number, zone: string, count: number): string[] {
  const { year, month } = civil(now, zone);
  return Array.from({ length: count }, (_, back) => written(Date.UTC(year, month - 2 - back, 1) / DAY).slice(0, -3));
}
