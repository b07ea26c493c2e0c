// Moments and spans of time as people write them, in the plant's zone.
import { said, type Translated } from "../language/words";
import { dayText, momentText } from "./calendar";
import { now, plantZone } from "./clock";
import { dayOf } from "./days";
import { number } from "./number";
import { civil, civilText, clock, clockWithSeconds, dayNumber } from "./zoned";

/** From Thursday on, which day 0 was. */
const WEEKDAYS: readonly Translated<string>[] = [
  ["Thursday", "星期四", "Donnerstag"],
  ["Friday", "星期五", "Freitag"],
  ["Saturday", "星期六", "Samstag"],
  ["Sunday", "星期日", "Sonntag"],
  ["Monday", "星期一", "Montag"],
  ["Tuesday", "星期二", "Dienstag"],
  ["Wednesday", "星期三", "Mittwoch"],
];

/** The time of day alone, where the day is plain: on an axis, in a trace. */
export const at = (ms: number): string => clock(civil(ms, plantZone.value));
export const atSecond = (ms: number): string => clockWithSeconds(civil(ms, plantZone.value));

/** 21 Dec 2026 05:17:03; empty for 0. */
export const exactly = (ms: number): string => momentText(civilText(ms, plantZone.value));

/** 21 Dec 2026 05:17; empty for 0. */
export const when = (ms: number): string => exactly(ms).slice(0, -3);

/** 21 Dec 2026 */
export const dayAt = (ms: number): string => dayText(dayOf(ms, plantZone.value));

/** Monday */
export const weekdayOf = (ms: number): string => said(WEEKDAYS.at(dayNumber(ms, plantZone.value) % 7)!);

/** Monday, 21 Dec 2026 */
export function longDay(ms: number): string {
  const [weekday, day] = [weekdayOf(ms), dayAt(ms)];
  return said([`${weekday}, ${day}`, `${day} ${weekday}`, `${weekday}, ${day}`]);
}

/** 0.4 s, 14 s, 3 min, 5 h, 12 days */
export function lasting(ms: number): string {
  const seconds = Math.max(0, ms) / 1000;
  if (seconds < 120) return `${number(seconds, seconds < 10 && seconds % 1 ? 1 : 0)} ${said(["s", "秒", "s"])}`;
  if (seconds < 7200) return `${number(seconds / 60)} ${said(["min", "分钟", "min"])}`;
  if (seconds < 172_800) return `${number(seconds / 3600)} ${said(["h", "小时", "h"])}`;
  return `${number(seconds / 86_400)} ${said(["days", "天", "Tage"])}`;
}

/** 0.4 s ago */
export function ago(ms: number): string {
  const span = lasting(now() - ms);
  return said([`${span} ago`, `${span}前`, `vor ${span.replace("Tage", "Tagen")}`]);
}
