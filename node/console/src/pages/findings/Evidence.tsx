// The days that show a finding: what was measured, and what it is held against.
import type { EvidenceDay, Finding } from "../../api/generated/heat_pb";
import { unitName } from "../../codes/bills";
import { dayText } from "../../format/time";
import { type Both, said } from "../../language/words";
import { DayCharts, type Plot } from "../../parts/heat/DayCharts";
import { decimalsFor, shown } from "../../parts/heat/figures";
import { w } from "./words";

type Names = readonly [title: Both<string>, value: Both<string>, expected: Both<string>];

const PER_DAY: Both<string> = ["Energy per day", "每日热量"];
const COUNTED: Both<string> = ["counted", "计量值"];
const USUAL: Names = [PER_DAY, COUNTED, ["expected", "预期值"]];

/** As heat.proto says of Evidence. */
const NAMES: Readonly<Record<string, Names>> = {
  "poor-cooling": [
    ["Cooling ΔT", "供回水温差"],
    ["measured", "实测"],
    ["target", "目标"],
  ],
  "swapped-sensors": [
    ["Water", "水温"],
    ["supply", "供水"],
    ["return", "回水"],
  ],
  "stuck-meter": [PER_DAY, COUNTED, ["usual", "通常值"]],
  "energy-mismatch": [PER_DAY, COUNTED, ["by volume and ΔT", "按流量和温差推算"]],
  "valve-leak": [["Water through the closed valve", "关阀期间的水量"], COUNTED, ["tolerated", "允许值"]],
  imbalance: [PER_DAY, ["main meter", "总表"], ["sum of the homes", "各户合计"]],
};

function plotOf(kind: string, unit: string, days: readonly EvidenceDay[]): Plot {
  const [title = "", value = "", expected = ""] = (NAMES[kind] ?? USUAL).map(said);
  const isWater = unit === "°C";
  return {
    title,
    unit,
    height: 300,
    fromZero: !isWater,
    series: [
      { name: value, values: days.map((day) => day.value), shape: isWater || unit === "K" ? "line" : "bars", colour: isWater ? "supply" : "heat" },
      { name: expected, values: days.map((day) => day.expected), shape: isWater ? "line" : "dashed", colour: isWater ? "return" : "supply" },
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
