// The last 24 hours of a place against the day before: its power, and its supply and return.
import "../heat/heat.css";
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { failureTitle } from "../../api/failure";
import type { GetHeatCurveReply, HeatPoint } from "../../api/generated/heat_pb";
import { when } from "../../format/time";
import { Drawing } from "../Drawing";
import { Caption, LEFT, type Plot, type Series, TOP, valueAxis } from "../heat/DayCharts";
import { amount } from "../heat/figures";
import { linePath } from "../heat/paths";
import { times as roundTimes } from "../times";
import { scaled } from "./quantities";
import { w } from "./words";

const EVERY_MS = 30_000;
const HEIGHT = 170;
/** Room for the times below the grid, and for one of them. */
const AXIS = 22;
const TIME_NAME = 64;
/** A smaller estimated share is not worth a remark. */
const ESTIMATED_NOTED = 0.05;

const isKnown = (value?: number): value is number => value !== undefined;

function plotsOf({ points, previousPoints }: GetHeatCurveReply): Plot[] {
  const both = (name: string, colour: Series["colour"], value: (point: HeatPoint) => number | undefined): Series[] => [
    { name: w.dayBefore(name), values: previousPoints.map(value), shape: "dashed", colour },
    { name, values: points.map(value), shape: "line", colour },
  ];
  const { unit, divisor } = scaled("kW", Math.max(...[...points, ...previousPoints].map(({ powerKw }) => powerKw ?? 0)));
  const power = both(w.power, "heat", ({ powerKw }) => (isKnown(powerKw) ? powerKw / divisor : undefined));
  const water = [...both(w.supply, "supply", (point) => point.supplyCelsius), ...both(w.return, "return", (point) => point.returnCelsius)];
  const plots = [
    { title: w.power, unit, height: HEIGHT, fromZero: true, series: power },
    { title: w.water, unit: "°C", height: HEIGHT, fromZero: false, series: water },
  ];
  return plots.filter(({ series }) => series.some(({ values }) => values.some(isKnown)));
}

export function Curve({ place }: { place: string }) {
  const { value: curve, failure } = useAnswer((options) => api.heat.getHeatCurve({ selector: place }, options), [place], EVERY_MS);
  if (!curve) return failure ? <p class="now-more dim">{w.noCurve(failureTitle(failure))}</p> : <div class="now-curves waiting" aria-busy="true" />;
  const plots = plotsOf(curve);
  if (plots.length === 0) return null;
  const notes = [
    curve.sampledMeters < curve.meters && w.sampled(curve.sampledMeters, curve.meters),
    curve.points.some(({ estimatedShare }) => estimatedShare >= ESTIMATED_NOTED) && w.filledIn,
  ].filter(Boolean);
  return (
    <>
      <div class="now-curves">
        {plots.map((plot) => (
          <Chart key={plot.title} plot={plot} times={curve.points.map((point) => point.at)} />
        ))}
      </div>
      {notes.length > 0 && <p class="now-more dim">{notes.join(" ")}</p>}
    </>
  );
}

function Chart({ plot, times }: { plot: Plot; times: readonly number[] }) {
  const [pointed, point] = useState<number>();
  const move = (event: PointerEvent) => {
    const { left, width } = (event.currentTarget as HTMLElement).getBoundingClientRect();
    const index = Math.floor((times.length * (event.clientX - left - LEFT)) / (width - LEFT));
    point(index >= 0 && index < times.length ? index : undefined);
  };
  const lines = plot.series.filter(({ shape }) => shape === "line");
  const legend = [
    ...(lines.length > 1 ? lines : [{ name: w.lastDay, shape: "line", colour: "heat" }]),
    { name: w.previousDay, shape: "dashed", colour: "faint" },
  ];
  return (
    <figure class="day-charts" onPointerMove={move} onPointerDown={move} onPointerLeave={(event) => event.pointerType === "mouse" && point(undefined)}>
      <Caption title={plot.title} unit={plot.unit} series={legend} />
      <Drawing height={plot.height} label={`${plot.title}, ${plot.unit}, ${w.lastDay}`}>
        {(width) => <Drawn plot={plot} times={times} width={width} pointed={pointed} />}
      </Drawing>
      {isKnown(pointed) && <Tip plot={plot} time={times[pointed] ?? 0} index={pointed} isLeft={pointed > times.length / 2} />}
    </figure>
  );
}

function Drawn({ plot, times, width, pointed }: { plot: Plot; times: readonly number[]; width: number; pointed?: number }) {
  const bottom = plot.height - AXIS;
  const { y, grid } = valueAxis(
    plot.series.flatMap(({ values }) => values.filter(isKnown)),
    plot.fromZero,
    width,
    bottom,
  );
  const x = (index: number) => LEFT + ((width - LEFT) * index) / times.length;
  const round = roundTimes(times[0] ?? 0, times.at(-2) ?? 0, Math.max(2, (width - LEFT) / TIME_NAME));
  const named = round.map(({ at, text }) => ({ name: text, left: x(times.findIndex((time) => time >= at) + 0.5) }));
  return (
    <>
      {isKnown(pointed) && <rect class="pointed" x={x(pointed)} width={x(1) - x(0)} y={TOP} height={bottom - TOP} />}
      {grid}
      {named
        .filter(({ left }) => left < width - TIME_NAME / 3)
        .map(({ name, left }) => (
          <text key={left} x={left} y={plot.height - 4} text-anchor="middle">
            {name}
          </text>
        ))}
      {plot.series.map(({ name, values, shape, colour }) => (
        <path key={name} class={`as-${shape} in-${colour}`} d={linePath(values, x, y)} />
      ))}
    </>
  );
}

function Tip({ plot, time, index, isLeft }: { plot: Plot; time: number; index: number; isLeft: boolean }) {
  return (
    <div class={`tip day-tip ${isLeft ? "left" : ""}`}>
      <b>{when(time)}</b>
      {plot.series.map(({ name, values }) => {
        const value = values[index];
        return (
          <p key={name}>
            <span>{name}</span> {isKnown(value) ? amount(value, plot.unit) : "–"}
          </p>
        );
      })}
    </div>
  );
}
