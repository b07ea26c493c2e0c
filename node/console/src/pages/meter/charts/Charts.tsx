// Small charts under each other on one time axis, one hair through all, one tip. They are loaded when somebody opens a meter.
import "./charts.css";
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type uPlot from "uplot";
import type { Reading } from "../../../api/generated/admin_pb";
import { theme } from "../../../browser/theme";
import { missedName } from "../../../codes/missed";
import { number } from "../../../format/number";
import { Status } from "../../../parts/BillRows";
import { decimalsOf, newest, unitOf } from "../../../parts/measured";
import { scale } from "../../../parts/scale";
import { w } from "../words";
import { type Plot, plots, points } from "./curves";
import { type Block, type Frame, LEFT, ROOM, drawBlocks, drawLines } from "./draw";
import { type Gap, gaps } from "./gaps";
import { Tip } from "./Tip";
import { times } from "../../../parts/times";
import type { Step, Used } from "./used";

const HEIGHT = 112;
/** From this width on there is room for names at the lines' ends. */
const WIDE = 560;
const MARKED = ["manual", "estimated", "held"];

export interface ChartsProps {
  /** By slot. */
  readings: readonly Reading[];
  /** Whether the readings are the means of days. */
  isOfDays: boolean;
  /** What was used in each hour, day or month. */
  used: readonly Used[];
  step: Step;
  from: number;
  to: number;
}

export function Charts({ readings: all, isOfDays, used, step, from, to }: ChartsProps) {
  const box = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const measure = () => setWidth(Math.floor(box.current?.clientWidth ?? 0));
    const observer = new ResizeObserver(measure);
    if (box.current) observer.observe(box.current);
    measure();
    return () => observer.disconnect();
  }, []);
  const readings = useMemo(() => all.filter(({ slot }) => slot >= from && slot <= to), [all, from, to]);
  return (
    <div class="charts" ref={box}>
      {width > 0 && <All readings={readings} isOfDays={isOfDays} used={used} step={step} from={from} to={to} width={width} />}
    </div>
  );
}

function All({ readings, isOfDays, used, step, from, to, width }: ChartsProps & { width: number }) {
  const [pointed, point] = useState<number>();
  const right = width > WIDE ? 96 : 52;
  const inner = width - LEFT - right;
  const x = (moment: number) => LEFT + (inner * (moment - from)) / (to - from);
  const drawn = plots(readings);
  const missed = gaps(readings, to);
  const move = (event: PointerEvent) => {
    const left = event.clientX - (event.currentTarget as HTMLElement).getBoundingClientRect().left - LEFT;
    point(left >= 0 && left <= inner ? from + (left / inner) * (to - from) : undefined);
  };
  const frame = { width, height: HEIGHT, right, from, to };
  return (
    <div onPointerMove={move} onPointerDown={move} onPointerLeave={() => point(undefined)}>
      <div class="plots" role="img" aria-label={w.chartLabel(missed.length)}>
        <Energy used={used} step={step} frame={frame} />
        {drawn.map((plot) => (
          <Lines key={plot.title} plot={plot} readings={readings} frame={frame} />
        ))}
        {missed.map((gap) => (
          <Missed key={gap.from} gap={gap} left={x(gap.from)} right={x(gap.to)} isWide={width > WIDE} isOfDays={isOfDays} />
        ))}
      </div>
      <div class="times" aria-hidden="true">
        {times(from, to, Math.floor(inner / 64)).map(({ at, text }) => (
          <span key={at} style={{ left: `${Math.round(x(at))}px` }}>
            {text}
          </span>
        ))}
      </div>
      {pointed !== undefined && <Tip readings={readings} plots={drawn} isOfDays={isOfDays} used={step === "hour" ? undefined : used} isOfMonths={step === "month"} moment={pointed} x={x} width={width} />}
    </div>
  );
}

interface MissedProps {
  gap: Gap;
  left: number;
  right: number;
  isWide: boolean;
  isOfDays: boolean;
}

function Missed({ gap, left, right, isWide, isOfDays }: MissedProps) {
  const text = isOfDays ? w.gapDays(gap.slots) : isWide ? w.gap(gap.slots, missedName(gap.reason)) : w.gapShort(gap.slots);
  // About 6 px a letter: a text without room would lie on its neighbour's.
  const hasRoom = right - left > 24;
  return (
    <div class="missed" style={{ left: `${Math.round(left)}px`, width: `${Math.max(2, Math.round(right - left))}px` }}>
      {hasRoom && <span>{text}</span>}
    </div>
  );
}

type Sizes = Omit<Frame, "ticks">;

/** Draws into a box, and again when what is drawn or the colours change. */
function Canvas({ draw, about }: { draw: (box: HTMLElement) => uPlot; about: unknown[] }) {
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const plot = draw(box.current!);
    return () => plot.destroy();
  }, [...about, theme.value]);
  return <div ref={box} style={{ height: `${HEIGHT}px` }} />;
}

function Lines({ plot, readings, frame }: { plot: Plot; readings: readonly Reading[]; frame: Sizes }) {
  const quantities = plot.curves.map((curve) => curve.quantity);
  const { at, values } = useMemo(() => points(readings, quantities), [readings, ...quantities]);
  const known = quantities.map((quantity) => values.get(quantity)!.filter((value) => value !== null));
  const ticks = scale(known.flat(), plot.fromZero);
  const lines = plot.curves.map(({ quantity, colour }) => ({ colour, values: values.get(quantity)! }));
  const y = (value: number) => ROOM + ((HEIGHT - 2 * ROOM) * (ticks[2] - value)) / (ticks[2] - ticks[0]);
  return (
    <div class="plot">
      <Title title={plot.title} unit={plot.unit} />
      <Canvas
        draw={(box) => drawLines(box, { ...frame, ticks }, at, lines, plot.fromZero)}
        about={[at, frame.width, frame.from, frame.to]}
      />
      {apart(known.map((values) => y(values.at(-1) ?? 0))).map((top, index) => {
        const { colour, name } = plot.curves[index]!;
        const style = { top: `${top}px`, left: `${frame.width - frame.right + 8}px`, color: `var(${colour})` };
        return (
          <span key={colour} class="end" style={style}>
            {name ? number(known[index]!.at(-1) ?? 0, 1) : newest(known[index]!)} {frame.width > WIDE && name}
          </span>
        );
      })}
    </div>
  );
}

/** Two texts, the first above the second where their lines end near each other. */
function apart(tops: number[]): number[] {
  const [first = 0, second] = tops;
  if (second === undefined || Math.abs(first - second) > 15) return tops;
  const middle = (first + second) / 2;
  return first <= second ? [middle - 8, middle + 8] : [middle + 8, middle - 8];
}

function Energy({ used, step, frame }: { used: readonly Used[]; step: Step; frame: Sizes }) {
  const { from, to } = frame;
  const blocks = useMemo(() => {
    const shown = used.filter((one) => one.from >= from);
    return step === "hour" ? hourBlocks(shown) : shown.map((one) => ({ ...one, to: Math.min(one.to, to), text: "", height: one.amount }));
  }, [used, step, from, to]);
  if (!blocks.length) return null;
  const ticks = scale(blocks.map((block) => block.height), true);
  return (
    <div class="plot">
      <Title title={w.energy} unit={{ hour: w.anHour, day: w.aDay, month: w.aMonth }[step](unitOf("energy"))}>
        <span class="legend">
          {MARKED.filter((status) => blocks.some((block) => block.status === status)).map((status) => (
            <Status key={status} status={status} />
          ))}
        </span>
      </Title>
      <Canvas draw={(box) => drawBlocks(box, { ...frame, ticks }, blocks)} about={[blocks, frame.width]} />
    </div>
  );
}

function hourBlocks(hours: readonly Used[]): Block[] {
  const decimals = decimalsOf(hours.map((hour) => hour.amount));
  return hours.map((block) => {
    const count = (block.to - block.from) / 3_600_000;
    const text = w.together(number(block.amount, decimals), Math.round(count));
    // What has passed of an hour shows its own amount: it grows.
    return { ...block, text, height: block.amount / Math.max(1, count) };
  });
}

function Title({ title, unit, children }: { title: string; unit: string; children?: ComponentChildren }) {
  return (
    <p class="name">
      <b>{title}</b> {unit}
      {children}
    </p>
  );
}
