// What a meter counted on each day or in each month, validated as a bill is. The newest comes first.
import type { SeriesStep } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { dayText, monthText } from "../../format/calendar";
import { now, plantZone } from "../../format/clock";
import { dayOf } from "../../format/days";
import { number } from "../../format/number";
import { Status } from "../../parts/BillRows";
import { decimalsOf, inUnit, unitOf } from "../../parts/measured";
import { energyOf } from "./long";
import { w } from "./words";

interface Props {
  meter: string;
  steps: readonly SeriesStep[];
  isOfMonths: boolean;
  isOpen?: boolean;
}

export function Consumption({ meter, steps, isOfMonths, isOpen }: Props) {
  const rows = steps.toReversed().flatMap((step) => {
    const energy = energyOf(step);
    const used = energy?.used === undefined ? undefined : inUnit(energy.used, "energy");
    // A month that is not over ends with yesterday.
    return energy ? [{ from: dayOf(step.begin, plantZone.value), to: dayOf(Math.min(step.end, now()), plantZone.value), energy, used }] : [];
  });
  if (rows.length === 0) return null;
  return (
    <details class="sec consumption" open={isOpen}>
      <summary class="h2">{isOfMonths ? w.byMonth : w.byDay}</summary>
      <table class="tbl">
        <thead>
          <tr>
            <th>{isOfMonths ? w.monthColumn : w.dayColumn}</th>
            <th class="num">
              {w.used} <span class="u">{unitOf("energy")}</span>
            </th>
            <th>{w.status}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ from, to, energy, used }) => (
            <tr key={from}>
              <td class="nowrap">{isOfMonths ? monthText(from.slice(0, -3)) : dayText(from)}</td>
              <td class="num b">
                <a class="link" href={at.explain({ meter, from, to, counter: energy.quantity, unit: unitOf("energy") })}>
                  {used === undefined ? "–" : number(used, decimalsOf([used]))}
                </a>
              </td>
              <td>
                <Status status={energy.status} remarks={energy.remarks} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  );
}
