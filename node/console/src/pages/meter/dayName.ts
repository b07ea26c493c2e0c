// Days of the last week by name: Today, Wed; before that 9 Dec.
import { now, plantZone } from "../../format/clock";
import { when } from "../../format/time";
import { dayNumber } from "../../format/zoned";
import { w } from "./words";

export function dayName(moment: number): string {
  const isToday = dayNumber(moment, plantZone.value) === dayNumber(now(), plantZone.value);
  return isToday ? w.today : when(moment).replace(/ \d\d:\d\d$/, "");
}
