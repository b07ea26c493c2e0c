// Every value of a comparison: as a table for those who cannot use the chart, and as a file.
import { useState } from "preact/hooks";
import type { ComparedValue, CompareReply } from "../../api/generated/heat_pb";
import { plantZone } from "../../format/clock";
import { civilText } from "../../format/zoned";
import { saveCsv } from "../../parts/csvFile";
import { allValues, printer, seriesName, stepName } from "./texts";
import { w } from "./words";

interface Column {
  name: string;
  values: readonly ComparedValue[];
}

function columnsOf({ series }: CompareReply): Column[] {
  const both = series.flatMap((one) => [
    { name: seriesName(one), values: one.values },
    { name: `${seriesName(one)} (${w.yearBefore})`, values: one.earlierValues },
  ]);
  return both.filter(({ values }) => values.length > 0);
}

function save(comparison: CompareReply): void {
  const { from, unit, steps } = comparison;
  const columns = columnsOf(comparison);
  const rows = steps.map(({ begin }, index) => [civilText(begin, plantZone.value), ...columns.map(({ values }) => values[index]?.value ?? "")]);
  saveCsv(`comparison-${from}.csv`, [[w.time, ...columns.map(({ name }) => `${name} [${unit}]`)], ...rows]);
}

export function Values({ comparison }: { comparison: CompareReply }) {
  const [isOpen, open] = useState(false);
  return (
    <section class="sec">
      <div class="row wrap">
        <button type="button" class="btn" aria-expanded={isOpen} onClick={() => open(!isOpen)}>
          {w.values}
        </button>
        <button type="button" class="btn" onClick={() => save(comparison)}>
          {w.download}
        </button>
      </div>
      {isOpen && <Table comparison={comparison} />}
    </section>
  );
}

function Table({ comparison }: { comparison: CompareReply }) {
  const { unit, step, steps } = comparison;
  const columns = columnsOf(comparison);
  const print = printer(unit, allValues(comparison));
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to reach what scrolls
    <div class="scroll ask compare-values" role="region" aria-label={w.values} tabIndex={0}>
      <table class="tbl">
        <thead>
          <tr>
            <th>{w.time}</th>
            {columns.map(({ name }) => (
              <th key={name} class="num">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {steps.map(({ begin }, index) => (
            <tr key={begin}>
              <td class="nowrap">{stepName(step, begin)}</td>
              {columns.map(({ name, values }) => (
                <td key={name} class="num">
                  {print(values[index])}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
