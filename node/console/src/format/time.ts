// Moments as people write them, in the plant's zone: today 05:12, this week Wed 22:15, before that 9 Dec.
import { type Both, said } from "../language/words";
import { now, plantZone } from "./clock";
import { dayBefore } from "./days";
import { type Civil, civil, civilText, clock, clockWithSeconds, dayNumber } from "./zoned";

const DAYS: Both<string>[] = [
  ["Sun", "周日"],
  ["Mon", "周一"],
  ["Tue", "周二"],
  ["Wed", "周三"],
  ["Thu", "周四"],
  ["Fri", "周五"],
  ["Sat", "周六"],
];
const LONG_DAYS = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"];
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
const LONG_MONTHS =
  "January February March April May June July August September October November December".split(" ");

const weekday = (day: number): number => (day + 4) % 7;

export const at = (ms: number): string => clock(civil(ms, plantZone.value));
export const atSecond = (ms: number): string => clockWithSeconds(civil(ms, plantZone.value));

/** 2026-11-01 00:00; empty for 0. */
export const dayAndTime = (ms: number): string => civilText(ms, plantZone.value).slice(0, -3);

/** 05:12, Wed 22:15, 9 Dec, 9 Dec 2025 */
export function when(ms: number): string {
  const zone = plantZone.value;
  const time = civil(ms, zone);
  const [day, today] = [dayNumber(ms, zone), dayNumber(now(), zone)];
  if (day === today) return clock(time);
  if (day < today && day > today - 7) return `${said(DAYS[weekday(day)]!)} ${clock(time)}`;
  return dateText(time);
}

function dateText({ year, month, day }: Pick<Civil, "year" | "month" | "day">): string {
  const isThisYear = year === civil(now(), plantZone.value).year;
  return said([`${day} ${MONTHS[month - 1]}${isThisYear ? "" : ` ${year}`}`, `${isThisYear ? "" : `${year} 年 `}${month} 月 ${day} 日`]);
}

/** A day of the API: 9 Dec, 9 Dec 2025 */
export function dayText(written: string): string {
  const [year, month, day] = written.split("-").map(Number);
  return year && month && day ? dateText({ year, month, day }) : "–";
}

/** A period of the API: 26 Nov to 25 Dec */
export function daysText({ from, to }: { from: string; to: string }): string {
  const [first, last] = [dayText(from), dayText(dayBefore(to))];
  return first === last ? first : said([`${first} to ${last}`, `${first}至 ${last}`]);
}

/** 05:12:03 today, otherwise with its day: 2026-11-01 00:00:03 */
export const exactly = (ms: number): string =>
  dayNumber(ms, plantZone.value) === dayNumber(now(), plantZone.value) ? atSecond(ms) : civilText(ms, plantZone.value);

/** Thursday 17 December */
export function longDay(ms: number): string {
  const time = civil(ms, plantZone.value);
  const day = weekday(dayNumber(ms, plantZone.value));
  return said([
    `${LONG_DAYS[day]} ${time.day} ${LONG_MONTHS[time.month - 1]}`,
    `${time.month} 月 ${time.day} 日 ${said(DAYS[day]!).replace("周", "星期")}`,
  ]);
}

/** Thursday */
export function weekdayOf(ms: number): string {
  const day = weekday(dayNumber(ms, plantZone.value));
  return said([LONG_DAYS[day]!, said(DAYS[day]!).replace("周", "星期")]);
}

/** 0.4 s, 14 s, 3 min, 5 h, 12 days */
export function lasting(ms: number): string {
  const seconds = Math.max(0, ms) / 1000;
  if (seconds < 10 && seconds % 1) return said([`${seconds.toFixed(1)} s`, `${seconds.toFixed(1)} 秒`]);
  if (seconds < 120) return said([`${Math.round(seconds)} s`, `${Math.round(seconds)} 秒`]);
  if (seconds < 7200) return said([`${Math.round(seconds / 60)} min`, `${Math.round(seconds / 60)} 分钟`]);
  if (seconds < 172_800) return said([`${Math.round(seconds / 3600)} h`, `${Math.round(seconds / 3600)} 小时`]);
  return said([`${Math.round(seconds / 86_400)} days`, `${Math.round(seconds / 86_400)} 天`]);
}

/** 0.4 s ago */
export const ago = (ms: number): string => said([`${lasting(now() - ms)} ago`, `${lasting(now() - ms)}前`]);
