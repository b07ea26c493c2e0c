// The hair through all charts, and what was read there.
import type { Reading } from "../../../api/generated/admin_pb";
import { statusName } from "../../../codes/bills";
import { missedName } from "../../../codes/missed";
import { when } from "../../../format/time";
import { type Quantity, decimalsOf, measured, unitOf } from "../../../parts/measured";
import { monthText } from "../../../format/calendar";
import { plantZone } from "../../../format/clock";
import { dayOf } from "../../../format/days";
import { number } from "../../../format/number";
import { dayName } from "../../../parts/dayName";
import { w } from "../words";
import type { Plot } from "./curves";
import type { Used } from "./used";

interface Props {
  readings: readonly Reading[];
  plots: readonly Plot[];
  /** Whether the readings are the means of days. */
  isOfDays: boolean;
  /** What was used on each day, or in each month. */
  used?: readonly Used[];
  isOfMonths: boolean;
  moment: number;
  x: (moment: number) => number;
  width: number;
}

const HALF = 150;

function near(readings: readonly Reading[], moment: number): Reading | undefined {
  let best: Reading | undefined;
  for (const reading of readings) {
    if (!best || Math.abs(reading.bookedAt - moment) < Math.abs(best.bookedAt - moment)) best = reading;
  }
  return best;
}

function said(reading: Reading, quantity: Quantity): string | undefined {
  const value = measured(reading, quantity);
  return value === undefined ? undefined : `${number(value, decimalsOf([value]))} ${unitOf(quantity)}`;
}

function usedText({ from, amount, status = "measured" }: Used, isMonth: boolean): string {
  const name = isMonth ? monthText(dayOf(from, plantZone.value).slice(0, -3)) : dayName(from);
  const text = `${name}: ${number(amount, decimalsOf([amount]))} ${unitOf("energy")}`;
  return status === "measured" ? text : `${text} (${statusName(status)})`;
}

function readText(reading: Reading, plots: readonly Plot[], isOfDays: boolean): string {
  const ofPlot = ({ curves }: Plot) => curves.map(({ quantity }) => said(reading, quantity)).filter(Boolean).join(" → ");
  const values = plots.map(ofPlot).filter(Boolean).join("   ");
  const time = isOfDays ? dayName(reading.bookedAt) : when(reading.bookedAt);
  const text = reading.missed ? (isOfDays ? w.gapDays(1) : w.missedAs(missedName(reading.missed))) : values;
  return text && `${time}   ${text}`;
}

export function Tip({ readings, plots, isOfDays, used: steps, isOfMonths, moment, x, width }: Props) {
  const used = steps?.find(({ from, to }) => moment >= from && moment < to);
  // An imported or estimated day has no reading.
  const reading = near(used ? readings.filter(({ slot }) => slot >= used.from && slot < used.to) : readings, moment);
  const lines = [reading && readText(reading, plots, isOfDays), used && usedText(used, isOfMonths)].filter(Boolean);
  if (!lines.length) return null;
  const left = Math.round(x(reading ? reading.bookedAt : moment));
  return (
    <>
      <i class="hair-line" style={{ left: `${left}px` }} />
      <div class="tip" style={{ left: `${Math.min(Math.max(left, HALF), Math.max(HALF, width - HALF))}px`, top: "12px" }}>
        {lines.join("\n")}
      </div>
    </>
  );
}
