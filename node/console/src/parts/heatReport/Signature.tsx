// The energy signature: each day's heat over its outdoor temperature.
import type { GetHeatReply, HeatDay } from "../../api/generated/heat_pb";
import { dayText } from "../../format/calendar";
import { number } from "../../format/number";
import { Drawing } from "../Drawing";
import { Caption, LEFT, valueAxis } from "../heat/DayCharts";
import { amount } from "../heat/figures";
import { decimalsOf } from "../measured";
import { gridLines } from "../scale";
import { w } from "./words";

const HEIGHT = 340;
const BOTTOM = HEIGHT - 40;
const RIGHT = 12;
const LINE_GAP = 56;

interface Point {
  day: string;
  outdoor: number;
  energy: number;
  look: string;
}

const pointsOf = (days: readonly HeatDay[], look: string): Point[] =>
  days.flatMap(({ day, outdoorCelsius: outdoor, figures }) =>
    outdoor === undefined || figures?.energy === undefined ? [] : [{ day, outdoor, energy: figures.energy, look }],
  );

export function Signature({ heat: { days, previousDays, unit } }: { heat: GetHeatReply }) {
  const before = pointsOf(previousDays, "as-rings in-faint");
  const points = [...before, ...pointsOf(days, "as-dots in-supply")];
  if (points.length === 0) return null;
  const series = [
    { name: w.present, shape: "dots", colour: "supply" },
    { name: w.previous, shape: "rings", colour: "faint" },
  ];
  return (
    <figure class="live">
      <Caption title={w.signature} unit={w.signatureUnit(unit)} series={before.length > 0 ? series : []} />
      <Drawing height={HEIGHT} label={w.signature}>
        {(width) => <Points points={points} unit={unit} width={width} />}
      </Drawing>
      <p class="tiny dim">{w.signatureText}</p>
    </figure>
  );
}

function Points({ points, unit, width }: { points: readonly Point[]; unit: string; width: number }) {
  const [energies, temperatures] = [points.map(({ energy }) => energy), points.map(({ outdoor }) => outdoor)];
  const { y, grid } = valueAxis(energies, true, width, BOTTOM);
  const lines = gridLines(temperatures, false, Math.max(3, Math.floor((width - LEFT) / LINE_GAP)));
  const x = (outdoor: number) => LEFT + ((width - LEFT - RIGHT) * (outdoor - lines[0]!)) / (lines.at(-1)! - lines[0]!);
  return (
    <>
      {grid}
      {lines.map((outdoor) => (
        <text key={outdoor} x={x(outdoor)} y={BOTTOM + 18} text-anchor="middle">
          {number(outdoor, decimalsOf(lines))}
        </text>
      ))}
      <text x={width} y={BOTTOM + 34} text-anchor="end">
        {w.signatureAxis}
      </text>
      {points.map(({ day, outdoor, energy, look }) => (
        <circle key={day} class={look} cx={x(outdoor)} cy={y(energy)} r={3.5}>
          <title>{`${dayText(day)}: ${amount(energy, unit)}, ${amount(outdoor, "°C")}`}</title>
        </circle>
      ))}
    </>
  );
}
