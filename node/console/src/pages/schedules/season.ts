// The calendar as people fill it in, and as the cluster takes it.
import type { Calendar } from "../../api/generated/admin_pb";

export type Days = readonly [first: string, last: string];

export interface Filled {
  zone: string;
  /** 11-15 and 03-15; both empty: all year. */
  yearly: Days;
  /** 2026-11-01 and 2027-04-05 */
  others: readonly Days[];
}

const days = (text: string): Days => {
  const [first = "", last = ""] = text.split("..");
  return [first, last];
};
const text = ([first, last]: Days): string => (first || last ? `${first.trim()}..${last.trim()}` : "");

export const filled = (calendar: Calendar): Filled => ({
  // The default is not offered: whoever saves the form has chosen its zone.
  zone: calendar.isZoneDefault ? "" : calendar.zone,
  yearly: days(calendar.season),
  others: calendar.seasons.map((season) => days(season.days)),
});

export const calendarOf = ({ zone, yearly, others }: Filled) => ({
  zone: zone.trim(),
  season: text(yearly),
  // A season belongs to the year in which it begins.
  seasons: others.map((season) => ({ year: Number(season[0].slice(0, 4)), days: text(season) })),
});
