// A day on the page of a meter: Today, or its date.
import { now, plantZone } from "../../format/clock";
import { dayAt } from "../../format/time";
import { dayNumber } from "../../format/zoned";
import { w } from "./words";

export function dayName(moment: number): string {
  const isToday = dayNumber(moment, plantZone.value) === dayNumber(now(), plantZone.value);
  return isToday ? w.today : dayAt(moment);
}
