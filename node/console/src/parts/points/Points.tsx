// The named points of a controller: the last value of each, and the chart of the one that is chosen.
import "./points.css";
import { useState } from "preact/hooks";
import type { Point, Reading } from "../../api/generated/admin_pb";
import { exactly } from "../../format/time";
import { breaks } from "../lines/breaks";
import { LineChart, type Tip } from "../lines/LineChart";
import type { Point as Spot } from "../lines/shapes";
import { times } from "../times";
import { pointOf, pointText, pointValue } from "./values";
import { w } from "./words";

const SHORTEST_MS = 60_000;
const HEIGHT = 220;

interface Props {
  last: Reading;
  /** Those that the chart shows, in the order of time. */
  readings: readonly Reading[];
  /** Whether `last` is too old to be the present state. */
  isOld: boolean;
}

export function Points({ last, readings, isOld }: Props) {
  const [name, choose] = useState<string>();
  if (last.points.length === 0) return null;
  const hasValue = (point?: Point) => pointValue(point) !== undefined;
  // A sensor that has failed keeps its tile, and its chart shows when.
  const shown = last.points.filter((point) => hasValue(point) || readings.some((reading) => hasValue(pointOf(reading, point.name))));
  const absent = last.points.filter((point) => !shown.includes(point));
  const chosen = shown.find((point) => point.name === name) ?? shown[0];
  return (
    <div class={`points live ${isOld ? "old" : ""}`}>
      <ul class="point-tiles" aria-label={w.points}>
        {shown.map((point) => (
          <li key={point.name}>
            <button type="button" aria-pressed={point === chosen} onClick={() => choose(point.name)}>
              <span class="name">{point.name}</span>
              <b>{hasValue(point) ? pointText(point, [last, ...readings.slice(-20)]) : "–"}</b>
              {hasValue(point) && <span class="u">{point.unit}</span>}
            </button>
          </li>
        ))}
      </ul>
      {absent.length > 0 && <p class="small dim">{w.withoutValue(absent.map((point) => point.name).join(", "))}</p>}
      {chosen && <Chart point={chosen} readings={readings} />}
    </div>
  );
}

function Chart({ point, readings }: { point: Point; readings: readonly Reading[] }) {
  // The profile may have changed its unit.
  const own = (reading: Reading) => reading.points.find(({ name, unit, millionths }) => name === point.name && unit === point.unit && millionths !== undefined);
  const read = readings.filter(own);
  const newest = readings.at(-1);
  if (!read[0] || !newest) return null;
  const to = newest.bookedAt;
  const from = Math.min(read[0].bookedAt, to - SHORTEST_MS);
  const isBroken = breaks(readings.map(({ bookedAt }) => bookedAt));
  const spots = readings.flatMap((reading, index): Spot[] => {
    const at = reading.bookedAt;
    return [{ at, value: pointValue(own(reading)) }, ...(isBroken[index] ? [{ at }] : [])];
  });
  const tip = (moment: number): Tip => {
    const near = read.reduce((near, reading) => (Math.abs(reading.bookedAt - moment) < Math.abs(near.bookedAt - moment) ? reading : near));
    const content = (
      <>
        {exactly(near.bookedAt)} <b>{`${pointText(own(near) ?? point, [near])} ${point.unit}`}</b>
      </>
    );
    return { at: near.bookedAt, content };
  };
  const states = new Map(read.flatMap((reading) => own(reading) ?? []).flatMap((it) => (it.state ? [[pointValue(it) ?? 0, it.state] as const] : [])));
  return (
    <>
      <p class="h3">
        {point.name} <span class="u dim">{point.unit}</span>
      </p>
      <LineChart
        label={w.chart(point.name)}
        from={from}
        to={to}
        height={HEIGHT}
        lines={[{ look: 0, points: spots.filter(({ at }) => at >= from) }]}
        isFromZero={states.size > 0}
        states={states.size > 0 ? [states.get(0) ?? "", states.get(1) ?? ""] : undefined}
        times={(most) => times(from, to, most)}
        tip={tip}
      />
    </>
  );
}
