// The beginnings of hours and days on the charts, by the plant's calendar.
import { plantZone } from "../format/clock";
import { at } from "../format/time";
import { dayBegins, dayNumber } from "../format/zoned";
import { dayName } from "./dayName";

const MINUTE = 60_000;
const DAY = 86_400_000;
/** The room that a day needs, where a time of day needs 1. */
const DAY_WIDTH = 1.4;

/** Midnights from the last one before `from` to the first one after `to`. */
function days(from: number, to: number): number[] {
  const zone = plantZone.value;
  const [first, last] = [dayNumber(from, zone), dayNumber(to, zone) + 1];
  return Array.from({ length: last - first + 1 }, (_, index) => dayBegins(first + index, zone));
}

/** Every so many minutes of each day. */
function minutes(from: number, to: number, step: number): number[] {
  const all = days(from, to).flatMap((begins) => Array.from({ length: DAY / MINUTE / step }, (_, index) => begins + index * step * MINUTE));
  return all.filter((moment) => moment >= from && moment <= to);
}

/** Whether amounts are counted by the hour, and not by the day. */
export const isHourly = (from: number, to: number): boolean => to - from <= 2 * DAY;

export interface Time {
  at: number;
  text: string;
}

/** What stands under the charts: at most `most` times. */
export function times(from: number, to: number, most: number): Time[] {
  if (isHourly(from, to)) {
    const step = [2, 5, 15, 30, 60, 180, 360, 720].find((step) => (to - from) / MINUTE / step <= most) ?? DAY / MINUTE;
    return minutes(from, to, step).map((moment) => ({ at: moment, text: at(moment) }));
  }
  const midnights = days(from, to).filter((moment) => moment >= from && moment <= to);
  const each = Math.ceil((DAY_WIDTH * midnights.length) / most);
  return midnights.filter((_, index) => (midnights.length - 1 - index) % each === 0).map((moment) => ({ at: moment, text: dayName(moment) }));
}
