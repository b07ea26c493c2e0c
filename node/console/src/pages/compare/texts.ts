// The names of subjects and steps, and values, as the page shows them.
import type { ComparedSeries, ComparedValue, CompareReply } from "../../api/generated/heat_pb";
import type { Subject } from "../../browser/places";
import { monthText } from "../../format/calendar";
import { plantZone } from "../../format/clock";
import { dayOf } from "../../format/days";
import { dayAt, when } from "../../format/time";
import { wholePlant } from "../../parts/heat/Crumbs";
import { decimalsFor, shown } from "../../parts/heat/figures";
import { selectorText } from "../../parts/PlacePicker";

export const subjectName = ({ meter, place }: Subject): string => meter || (place ? selectorText(place) : wholePlant());

export const subjectOf = ({ subject }: ComparedSeries): Subject => ({ meter: subject?.meter, place: subject?.selector });

export const seriesName = (series: ComparedSeries): string => subjectName(subjectOf(series));

/** The hour, day or month that begins at a moment; empty for 0. */
export function stepName(step: string, begin: number): string {
  if (!begin) return "";
  if (step === "month") return monthText(dayOf(begin, plantZone.value).slice(0, 7));
  return step === "hour" ? when(begin) : dayAt(begin);
}

export const allValues = ({ series }: CompareReply): ComparedValue[] => series.flatMap(({ values, earlierValues }) => [...values, ...earlierValues]);

/** Prints values with the decimals that suit all of these, and with a star if they are partial. */
export function printer(unit: string, all: readonly (ComparedValue | undefined)[]): (value?: ComparedValue) => string {
  const decimals = decimalsFor(
    unit,
    all.map((one) => one?.value),
  );
  return (one) => `${shown(one?.value, decimals)}${one?.isPartial ? "*" : ""}`;
}
