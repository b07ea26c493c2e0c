// A meter's register over time. Each kind of reading has its own shape; a click picks the nearest one.
import type { BillReading, MeterExplanation } from "../../../api/generated/billing_pb";
import { unitName } from "../../../codes/bills";
import { plantZone } from "../../../format/clock";
import { dayBefore, moments } from "../../../format/days";
import { decimal } from "../../../format/number";
import { dayAt } from "../../../format/time";
import { Drawing } from "../../../parts/Drawing";
import { type Band, bands, heightOf } from "./axis";
import { kindOf, readingKey } from "./readings";
import { kindName, w } from "./words";

const HEIGHT = 240;
const TOP = 10;
const BOTTOM = HEIGHT - 30;
const LABEL_HEIGHT = 14;
const LETTER_WIDTH = 7;
/** More readings than one in so many pixels are only a line. */
const DOT_ROOM = 5;
/** A shorter standstill is not marked. */
const STANDSTILL_MS = 2 * 86_400_000;

const SHAPES: Readonly<Record<string, string>> = {
  used: "m-2.2 0a2.2 2.2 0 1 0 4.4 0a2.2 2.2 0 1 0 -4.4 0",
  manual: "m0 -6l6 6l-6 6l-6 -6z",
  ignored: "m0 -5l5 10h-10z",
  voided: "m-4 -4l8 8m0 -8l-8 8",
  replaced: "m-4 -4h8v8h-8z",
};

export function Shape({ kind }: { kind: string }) {
  return (
    <svg class="g" width="12" height="12" aria-hidden="true">
      <path class={`curve-${kind}`} d={`M6 6${SHAPES[kind] ?? ""}`} />
    </svg>
  );
}

interface Props {
  meter: MeterExplanation;
  /** The key of a reading. */
  picked?: string;
  onPick: (key: string) => void;
}

/** Where a register is taken to have gone after its last reading. */
interface Estimate {
  from: BillReading;
  to: Pick<BillReading, "at" | "value" | "valueInUnit">;
}

function estimatesOf({ curve, rows }: MeterExplanation): Estimate[] {
  return rows.flatMap(({ row }) => {
    if (row?.end === undefined || !row.remarks.some((remark) => remark.code === "last-read")) return [];
    const to = { at: row.endAt, value: row.end, valueInUnit: row.endInUnit };
    const from = curve.findLast((reading) => reading.verdict === "used" && reading.at < to.at);
    return from && from.value <= to.value ? [{ from, to }] : [];
  });
}

/** Returns the first and the last reading of each stretch of days in which the register did not move. */
function standstillsOf({ curve }: MeterExplanation): { from: BillReading; to: BillReading }[] {
  const found: { from: BillReading; to: BillReading }[] = [];
  for (const reading of curve.filter(({ verdict }) => verdict === "used")) {
    const last = found.at(-1);
    if (last?.to.value === reading.value) last.to = reading;
    else found.push({ from: reading, to: reading });
  }
  return found.filter(({ from, to }) => to.at - from.at >= STANDSTILL_MS);
}

export function Curve(props: Props) {
  const { curve, unit } = props.meter;
  if (curve.length === 0) return <p class="dim">{w.noReadings}</p>;
  const estimates = estimatesOf(props.meter);
  const scale = bands([...curve, ...estimates.map(({ to }) => to)].map((point) => point.value));
  const kinds = Object.keys(SHAPES).filter((kind) => curve.some((reading) => kindOf(reading) === kind));
  const label = w.curve(curve.length, unitName(unit));
  return (
    <figure class="billing-curve">
      <figcaption class="legend">
        <span class="b">{label}</span>
        {kinds.map((kind) => (
          <span key={kind}>
            <Shape kind={kind} />
            {kindName(kind)}
          </span>
        ))}
        {estimates.length > 0 && (
          <span>
            <svg class="g" width="16" height="12" aria-hidden="true">
              <path class="curve-line estimate" d="M0 6h16" />
            </svg>
            {w.estimate}
          </span>
        )}
        {standstillsOf(props.meter).length > 0 && (
          <span>
            <svg class="g" width="12" height="12" aria-hidden="true">
              <rect class="curve-standstill" width="12" height="12" />
            </svg>
            {w.standstill}
          </span>
        )}
        {scale.length > 1 && <span>{w.broken}</span>}
      </figcaption>
      <Drawing height={HEIGHT} label={label}>
        {(width) => <Plot {...props} scale={scale} width={width} />}
      </Drawing>
    </figure>
  );
}

const yOf = (height: number): number => Math.round(BOTTOM - height * (BOTTOM - TOP));

/** The ends of the bands that have room for their values; those of the longest band first. */
function labelled(scale: readonly Band[]): number[] {
  const ends = scale.toSorted((a, b) => b.top - b.bottom - (a.top - a.bottom)).flatMap(({ least, most }) => [least, most]);
  const found: number[] = [];
  for (const value of ends) {
    if (found.every((other) => Math.abs(yOf(heightOf(scale, other)) - yOf(heightOf(scale, value))) >= LABEL_HEIGHT)) found.push(value);
  }
  return found;
}

function Plot({ meter, picked, onPick, scale, width }: Props & { scale: readonly Band[]; width: number }) {
  const { curve, rows } = meter;
  const zone = plantZone.value;
  const days = rows.flatMap(({ row }) => (row ? [row.from, row.to] : [])).sort();
  const billed = moments({ first: days[0] ?? "", last: dayBefore(days.at(-1) ?? "") }, zone);
  const [from, to] = [Math.min(curve[0]!.at, billed?.from ?? Infinity), Math.max(curve.at(-1)!.at, billed?.to ?? 0)];
  const estimates = estimatesOf(meter);
  const points = [...curve, ...estimates.map(({ to }) => to)];
  const labels = labelled(scale).map((value) => ({ value, text: decimal(points.find((point) => point.value === value)!.valueInUnit) }));
  const left = 12 + LETTER_WIDTH * Math.max(...labels.map(({ text }) => text.length));
  const right = width - 8;
  const x = (at: number) => Math.round(10 * (left + 6 + ((right - left - 6) * (at - from)) / (to - from || 1))) / 10;
  const y = (value: number) => yOf(heightOf(scale, value));
  const point = (reading: Estimate["to"]) => `${x(reading.at)} ${y(reading.value)}`;
  const used = curve.filter((reading) => reading.verdict === "used");
  const bandOf = (reading: BillReading) => scale.findIndex((band) => reading.value <= band.most);
  // A register that begins again from zero has not counted its way down.
  const steps = used
    .slice(1)
    .map((to, index) => ({ from: used[index]!, to }))
    .filter(({ from, to }) => to.source !== "due-date" || to.value >= from.value);
  const line = (isAcross: boolean) =>
    steps.filter(({ from, to }) => (bandOf(from) !== bandOf(to)) === isAcross).map(({ from, to }) => `M${point(from)}L${point(to)}`);
  const kinds = Object.keys(SHAPES).filter((kind) => kind !== "used" || used.length * DOT_ROOM < right - left);
  const pick = (event: PointerEvent) => {
    const box = (event.currentTarget as SVGElement).ownerSVGElement!.getBoundingClientRect();
    const distance = (reading: BillReading) => Math.hypot(box.left + x(reading.at) - event.clientX, box.top + y(reading.value) - event.clientY);
    onPick(readingKey(curve.reduce((best, reading) => (distance(reading) < distance(best) ? reading : best))));
  };
  const marked = curve.find((reading) => readingKey(reading) === picked);
  const [begins, ends] = [x(billed?.from ?? from), x(billed?.to ?? to)];
  const dayWidth = 10 * LETTER_WIDTH;
  return (
    <>
      <rect class="curve-period" x={begins} width={ends - begins} y={TOP - 8} height={BOTTOM - TOP + 16} />
      {standstillsOf(meter).map(({ from, to }) => (
        <rect key={from.at} class="curve-standstill" x={x(from.at)} width={x(to.at) - x(from.at)} y={TOP - 8} height={BOTTOM - TOP + 16} />
      ))}
      {labels.map(({ value, text }) => (
        <g key={value}>
          <path class="ax" d={`M${left} ${y(value)}H${right}`} />
          <text x={left - 6} y={y(value) + 4} text-anchor="end">
            {text}
          </text>
        </g>
      ))}
      {scale.slice(1).map((band, index) => (
        <path key={band.least} class="curve-break" d={`M${left} ${yOf((band.bottom + scale[index]!.top) / 2)}H${right}`} />
      ))}
      <text x={Math.max(0, Math.min(begins, (begins + ends) / 2 - dayWidth, width - 2 * dayWidth))} y={HEIGHT - 4}>
        {dayAt(billed?.from ?? from)}
      </text>
      <text x={Math.min(width, Math.max(ends, (begins + ends) / 2 + dayWidth + 8))} y={HEIGHT - 4} text-anchor="end">
        {dayAt((billed?.to ?? to) - 1)}
      </text>
      <path class="curve-line" d={line(false).join("")} />
      <path class="curve-line across" d={line(true).join("")} />
      <path class="curve-line estimate" d={estimates.map(({ from, to }) => `M${point(from)}L${point(to)}`).join("")} />
      {kinds.map((kind) => {
        const shapes = curve.filter((reading) => kindOf(reading) === kind).map((reading) => `M${point(reading)}${SHAPES[kind]}`);
        return shapes.length > 0 && <path key={kind} class={`curve-${kind}`} d={shapes.join("")} />;
      })}
      {marked && <circle class="curve-picked" cx={x(marked.at)} cy={y(marked.value)} r="9" />}
      <rect width={width} height={HEIGHT} fill="transparent" onPointerUp={pick} />
    </>
  );
}
