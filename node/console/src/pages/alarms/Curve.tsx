// The values before and during the alarm of a rule, with the rule's limit.
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Alarm, AlarmCurve, AlarmCurvePoint } from "../../api/generated/admin_pb";
import { decimal } from "../../format/number";
import { exactly } from "../../format/time";
import { amount } from "../../parts/heat/figures";
import { breaks } from "../../parts/lines/breaks";
import { LineChart, type Tip } from "../../parts/lines/LineChart";
import type { Point } from "../../parts/lines/shapes";
import { quantityName } from "../../parts/quantityNames";
import { times } from "../../parts/times";
import { w } from "./words";

const EVERY_MS = 10_000;
const SHORTEST_MS = 60_000;
/** The time before a breach is at most so many times that since, so that a fresh breach is more than a sliver. */
const BEFORE_MAX = 10;
const POINTS_BEFORE_MIN = 2;
const TEMPERATURES = ["°C", "K"];

export function Curve({ alarm }: { alarm: Alarm }) {
  const { number, state } = alarm;
  const { value: curve, failure } = useAnswer((options) => api.alarms.getCurve({ number }, options), [number, state], EVERY_MS);
  if (!curve) return <p class="sub">{failure?.text}</p>;
  return (
    <>
      <h2 class="h2">
        {quantityName(curve.quantity)} <span class="u">{curve.unit}</span>
      </h2>
      {curve.points.length > 0 ? <Chart alarm={alarm} curve={curve} /> : <p class="sub">{w.noCurve}</p>}
    </>
  );
}

/** The points that are drawn, if the limit has been broken `since` then. */
function recent({ points, to }: AlarmCurve, since: number): AlarmCurvePoint[] {
  const before = points.filter(({ at }) => at < since).slice(-POINTS_BEFORE_MIN);
  const from = Math.min(before[0]?.at ?? since, since - BEFORE_MAX * (to - since));
  return points.filter(({ at }) => at >= from);
}

function withGaps(points: readonly AlarmCurvePoint[]): Point[] {
  const isBroken = breaks(points.map(({ at }) => at));
  return points.flatMap(({ at, value, lowest, highest }, index): Point[] => [{ at, value, range: [lowest, highest] }, ...(isBroken[index] ? [{ at }] : [])]);
}

function Chart({ alarm, curve }: { alarm: Alarm; curve: AlarmCurve }) {
  const { quantity, unit, limit, clearsAt, state, to, meters } = curve;
  const points = recent(curve, alarm.since);
  const from = Math.min(points[0]!.at, to - SHORTEST_MS);
  const states = state ? ([w.notIn(state), state] as const) : undefined;
  const shown = (value: number) => states?.[value] ?? amount(value, unit);
  const exact = (value: number) => `${decimal(String(value))} ${unit}`;
  const clears = clearsAt === limit ? [] : [{ value: clearsAt, text: w.clearsAt(exact(clearsAt)), isLimit: false }];
  const tip = (moment: number): Tip => {
    const { at, value, lowest, highest } = points.reduce((near, point) => (Math.abs(point.at - moment) < Math.abs(near.at - moment) ? point : near));
    const content = (
      <>
        {exactly(at)} <b>{shown(value)}</b> {lowest < highest && !states && `(${amount(lowest, unit)} – ${amount(highest, unit)})`}
      </>
    );
    return { at, content };
  };
  const newest = points.at(-1)!;
  return (
    <>
      <LineChart
        label={w.curve(quantityName(quantity), state || exact(limit))}
        from={from}
        to={to}
        lines={[{ look: 0, points: withGaps(points) }]}
        isFromZero={!TEMPERATURES.includes(unit)}
        states={states}
        levels={states ? [] : [{ value: limit, text: w.limit(exact(limit)), isLimit: true }, ...clears]}
        marked={[{ from: alarm.since, to: alarm.endedAt || to }]}
        times={(most) => times(from, to, most)}
        tip={tip}
      />
      <p class="small dim">
        <b class="newest-value">{w.newest(shown(newest.value), exactly(newest.at))}</b> {meters.length > 1 && w.ofMeters(meters.length)} {w.shaded}
      </p>
    </>
  );
}
