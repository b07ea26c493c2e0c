// Charts under each other on one axis of days, with one tip through all.
import "./heat.css";
import { useState } from "preact/hooks";
import { dayText } from "../../format/calendar";
import { number } from "../../format/number";
import { Drawing } from "../Drawing";
import { decimalsOf } from "../measured";
import { gridLines } from "../scale";
import { amount } from "./figures";
import { barsPath, linePath, type Values } from "./paths";

export interface Series {
  name: string;
  /** One for each day. */
  values: Values;
  /** A stack stands on the series before it. */
  shape: "bars" | "stack" | "line" | "dashed";
  colour: "heat" | "estimated" | "faint" | "supply" | "return" | "outdoor" | "cold" | "cool" | "onTarget" | "warm" | "hot";
}

export interface Plot {
  title: string;
  unit: string;
  height: number;
  fromZero: boolean;
  series: readonly Series[];
}

interface Props {
  days: readonly string[];
  /** Where `days` are longer steps, such as months. */
  nameOf?: (day: string) => string;
  plots: readonly Plot[];
  /** Days that stand out, from the first to the last, and why. */
  marked?: { first: string; last: string; text: string };
}

/** Room for the labels of the scale, above the grid, for a day's name and for that of marked days. */
export const LEFT = 60;
export const TOP = 10;
const DAY_NAME = 96;
const MARK_NAME = 120;
const LINE_GAP = 36;
/** The width of a letter, with some room to spare. */
const LETTER = 8;

const isKnown = (value?: number): value is number => value !== undefined;

export function DayCharts({ days, nameOf = dayText, plots, marked }: Props) {
  const [pointed, point] = useState<number>();
  const shown = plots.map((plot) => ({ ...plot, series: plot.series.filter(({ values }) => values.some(isKnown)) })).filter(({ series }) => series.length > 0);
  const move = (event: PointerEvent) => {
    const { left, width } = (event.currentTarget as HTMLElement).getBoundingClientRect();
    const index = Math.floor((days.length * (event.clientX - left - LEFT)) / (width - LEFT));
    point(index >= 0 && index < days.length ? index : undefined);
  };
  return (
    <div class="day-charts live" onPointerMove={move} onPointerDown={move} onPointerLeave={(event) => event.pointerType === "mouse" && point(undefined)}>
      {shown.map((plot) => (
        <figure key={plot.title}>
          <Caption title={plot.title} unit={plot.unit} series={plot.series.length > 1 ? plot.series : []} />
          <Drawing height={plot.height} label={`${plot.title}, ${plot.unit}`}>
            {(width) => <Drawn plot={plot} width={width} days={days} marked={marked} pointed={pointed} />}
          </Drawing>
        </figure>
      ))}
      <Drawing height={16}>{(width) => <DayNames days={days.map((day) => nameOf(day))} width={width} />}</Drawing>
      {pointed !== undefined && days[pointed] && <Tip day={nameOf(days[pointed])} index={pointed} plots={shown} isLeft={pointed > days.length / 2} />}
    </div>
  );
}

export function Caption({ title, unit, series }: { title: string; unit: string; series: readonly { name: string; shape: string; colour: string }[] }) {
  return (
    <figcaption class="legend">
      <span>
        <b>{title}</b> {unit}
      </span>
      {series.map(({ name, shape, colour }) => (
        <span key={name}>
          <i class={`swatch as-${shape} in-${colour}`} />
          {name}
        </span>
      ))}
    </figcaption>
  );
}

/** The grid lines of a chart, and where a value stands between them. */
export function valueAxis(values: readonly number[], fromZero: boolean, width: number, bottom: number) {
  const lines = gridLines(values, fromZero, Math.max(3, Math.floor(bottom / LINE_GAP)));
  const [least, most] = [lines[0]!, lines.at(-1)!];
  const y = (value: number) => bottom - ((bottom - TOP) * (value - least)) / (most - least);
  const grid = lines.map((value) => (
    <g key={value}>
      <path class={value === 0 ? "ax0" : "ax"} d={`M${LEFT} ${Math.round(y(value))}.5H${width}`} />
      <text x={LEFT - 8} y={y(value) + 4} text-anchor="end">
        {number(value, decimalsOf(lines, 5))}
      </text>
    </g>
  ));
  return { y, grid };
}

/** Stacks as bars that reach up to their top, the tallest first: the lower ones cover it. */
function piled(series: readonly Series[]): readonly Series[] {
  if (series[0]?.shape !== "stack") return series;
  const top = (count: number, day: number) => series.slice(0, count).reduce((sum, { values }) => sum + (values[day] ?? 0), 0) || undefined;
  return series.map((one, index) => ({ ...one, values: one.values.map((_, day) => top(index + 1, day)) })).reverse();
}

function Drawn({ plot, width, days, marked, pointed }: Omit<Props, "plots"> & { plot: Plot; width: number; pointed?: number }) {
  const bottom = plot.height - 6;
  const series = piled(plot.series);
  const { y, grid } = valueAxis(
    series.flatMap(({ values }) => values.filter(isKnown)),
    plot.fromZero,
    width,
    bottom,
  );
  const x = (day: number) => LEFT + ((width - LEFT) * day) / days.length;
  const from = marked ? days.findIndex((day) => day >= marked.first) : -1;
  const to = marked ? days.findLastIndex((day) => day <= marked.last) + 1 : 0;
  return (
    <>
      {from >= 0 && to > from && <rect class="marked" x={x(from)} width={x(to) - x(from)} y={TOP} height={bottom - TOP} />}
      {from >= 0 && to > from && (
        <text class="marked-text" x={Math.min(x(from), width - MARK_NAME)} y={TOP - 5}>
          {marked?.text}
        </text>
      )}
      {pointed !== undefined && <rect class="pointed" x={x(pointed)} width={x(1) - x(0)} y={TOP} height={bottom - TOP} />}
      {grid}
      {series.map(({ name, values, shape, colour }) => (
        <path key={name} class={`as-${shape} in-${colour}`} d={shape === "bars" || shape === "stack" ? barsPath(values, x, y) : linePath(values, x, y)} />
      ))}
    </>
  );
}

/** Counted back from the last day, so that the newest one is near a name. */
function DayNames({ days, width }: { days: readonly string[]; width: number }) {
  const step = (width - LEFT) / days.length;
  const room = Math.max(DAY_NAME, ...days.map((name) => name.length * LETTER));
  const each = Math.ceil(room / step);
  const last = days.length - 1 - Math.floor(room / 2 / step);
  return (
    <>
      {days.map(
        (day, index) =>
          index <= last &&
          (last - index) % each === 0 && (
            <text key={day} x={LEFT + step * (index + 0.5)} y={12} text-anchor="middle">
              {day}
            </text>
          ),
      )}
    </>
  );
}

/** It stands on the side where nobody points. */
function Tip({ day, index, plots, isLeft }: { day: string; index: number; plots: readonly Plot[]; isLeft: boolean }) {
  const rows = plots.flatMap(({ unit, series }) => series.map(({ name, values }) => ({ name, unit, value: values[index] })));
  return (
    <div class={`tip day-tip ${isLeft ? "left" : ""}`}>
      <b>{day}</b>
      {rows.map(
        ({ name, unit, value }) =>
          isKnown(value) && (
            <p key={name}>
              <span>{name}</span> {amount(value, unit)}
            </p>
          ),
      )}
    </div>
  );
}
