// A day in a chart: Today, or its date.
import { now, plantZone } from "../format/clock";
import { dayAt } from "../format/time";
import { dayNumber } from "../format/zoned";
import { said } from "../language/words";

export function dayName(moment: number): string {
  const isToday = dayNumber(moment, plantZone.value) === dayNumber(now(), plantZone.value);
  return isToday ? said(["Today", "今天", "Heute"]) : dayAt(moment);
}
