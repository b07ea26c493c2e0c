// What a meter counted on each day or in each month, validated as a bill is. The newest comes first.
import type { SeriesStep } from "../../api/generated/admin_pb";
import { plantZone } from "../../api/plant";
import { now } from "../../api/status";
import { at } from "../../browser/places";
import { dayOf } from "../../format/days";
import { number } from "../../format/number";
import { Status } from "../../parts/BillRows";
import { decimalsOf } from "../../parts/measured";
import { JOULE_OF_KWH, energyOf } from "./long";
import { w } from "./words";

export function Consumption({ meter, steps, isOfMonths }: { meter: string; steps: readonly SeriesStep[]; isOfMonths: boolean }) {
  const rows = steps.toReversed().flatMap((step) => {
    const energy = energyOf(step);
    const kwh = energy?.used === undefined ? undefined : energy.used / JOULE_OF_KWH;
    // A month that is not over ends with yesterday.
    return energy ? [{ from: dayOf(step.begin, plantZone.value), to: dayOf(Math.min(step.end, now()), plantZone.value), energy, kwh }] : [];
  });
  if (rows.length === 0) return null;
  const decimals = decimalsOf(rows.map(({ kwh }) => kwh ?? 0));
  return (
    <details class="sec consumption">
      <summary class="h2">{isOfMonths ? w.byMonth : w.byDay}</summary>
      <table class="tbl">
        <thead>
          <tr>
            <th>{isOfMonths ? w.monthColumn : w.dayColumn}</th>
            <th class="num">
              {w.used} <span class="u">kWh</span>
            </th>
            <th>{w.status}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ from, to, energy, kwh }) => (
            <tr key={from}>
              <td class="nowrap">{isOfMonths ? from.slice(0, -3) : from}</td>
              <td class="num b">
                <a class="link" href={at.explain({ meter, from, to, counter: energy.quantity })}>
                  {kwh === undefined ? "–" : number(kwh, decimals)}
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
