// The days that show a finding: what was measured, and what it is held against.
import type { EvidenceDay, Finding } from "../../api/generated/heat_pb";
import { unitName } from "../../codes/bills";
import { FINDING_LABELS } from "../../codes/generated/catalogue";
import { dayText } from "../../format/calendar";
import { said } from "../../language/words";
import { DayCharts, type Plot, type Series } from "../../parts/heat/DayCharts";
import { decimalsFor, shown } from "../../parts/heat/figures";
import { w } from "./words";

type Look = Pick<Series, "shape" | "colour">;

const WARM: Look = { shape: "line", colour: "supply" };
const COLD: Look = { shape: "line", colour: "return" };
/** Kinds whose two series are both measured. In all others the second is what the first is held against. */
const PAIRS: Readonly<Record<string, readonly [Look, Look]>> = { "swapped-sensors": [WARM, COLD], "uneven-building": [COLD, WARM] };

function plotOf(kind: string, unit: string, days: readonly EvidenceDay[]): Plot {
  const labels = FINDING_LABELS[kind];
  const [title = "", value = "", expected = ""] = labels ? [labels.chart, labels.value, labels.expected].map(said) : [];
  const measured: Look = { shape: unit === "°C" || unit === "K" ? "line" : "bars", colour: "heat" };
  const [first, second] = PAIRS[kind] ?? [measured, { shape: "dashed", colour: "supply" }];
  return {
    title,
    unit,
    height: 300,
    // A drift of a few kelvin would be lost on a scale from 0.
    fromZero: unit !== "°C" && kind !== "sensor-drift",
    series: [
      { name: value, values: days.map((day) => day.value), ...first },
      { name: expected, values: days.map((day) => day.expected), ...second },
    ],
  };
}

export function Evidence({ finding: { kind, evidence, since, lastDay } }: { finding: Finding }) {
  if (!evidence?.days.length) return null;
  const plot = plotOf(kind, unitName(evidence.unit), evidence.days);
  const days = evidence.days.map(({ day }) => day);
  // The readings of a meter whose calibration runs out are as they always were.
  const marked = kind === "calibration-due" ? undefined : { first: since, last: lastDay, text: w.sinceDay(dayText(since)) };
  return (
    <>
      <h2 class="h2">{w.evidence}</h2>
      <DayCharts days={days} plots={[plot]} marked={marked} />
      {marked && <p class="small faint findings-foot">{w.costText}</p>}
      <Values days={days} plot={plot} />
    </>
  );
}

function Values({ days, plot: { unit, series } }: { days: readonly string[]; plot: Plot }) {
  const all = series.flatMap(({ values }) => values);
  const decimals = decimalsFor(unit, all);
  return (
    <details class="small evidence-values">
      <summary>{w.asTable}</summary>
      <table class="tbl">
        <thead>
          <tr>
            <th>{w.day}</th>
            {series.map(({ name }) => (
              <th key={name} class="num">
                {name} <span class="u">{unit}</span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {days.map((day, index) => (
            <tr key={day}>
              <td>{dayText(day)}</td>
              {series.map(({ name, values }) => (
                <td key={name} class="num">
                  {shown(values[index], decimals)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  );
}
