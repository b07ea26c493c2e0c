// Lines of one unit over time, with limits across them and marked spans behind them.
import "./lines.css";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { number } from "../../format/number";
import { Drawing } from "../Drawing";
import { decimalsOf } from "../measured";
import { gridLines } from "../scale";
import type { Time } from "../times";
import { bandPath, linePath, markedSpots, markPath, type Point } from "./shapes";

export interface Line {
  /** Its colour and shape, from 0 to 7. */
  look: number;
  /** Of an earlier period. */
  isDashed?: boolean;
  points: readonly Point[];
}

/** A value that is drawn across the chart. */
export interface Level {
  value: number;
  text: string;
  isLimit: boolean;
}

export interface Span {
  from: number;
  to: number;
}

/** What is said of the moment under the pointer. */
export interface Tip {
  at: number;
  content: ComponentChildren;
}

interface Props extends Span {
  /** A sentence for people who do not see it. */
  label: string;
  lines: readonly Line[];
  isFromZero: boolean;
  /** px */
  height?: number;
  /** The words for 0 and 1, where the lines have no other values. They stand in place of the scale. */
  states?: readonly [string, string];
  levels?: readonly Level[];
  marked?: readonly Span[];
  /** What stands under the chart, if there is room for so many times. */
  times: (most: number) => readonly Time[];
  tip: (moment: number) => Tip | undefined;
}

const HEIGHT = 340;
const TOP = 12;
/** Room for the times. */
const BELOW = 28;
const RIGHT = 12;
const GRID_GAPS = 5;
const DECIMALS_MAX = 5;
/** Of a figure or a Latin letter, px. */
const LETTER = 7;
const TIME_WIDTH = 72;

/** In Latin letters. A Chinese character is as wide as two. */
const widthOf = (text: string): number => text.replace(/\p{Script=Han}/gu, "__").length;

export function LineChart({ label, from, to, lines, isFromZero, height = HEIGHT, states, levels = [], marked = [], times, tip }: Props) {
  const values = [...lines.flatMap(({ points }) => points.flatMap(({ value, range }) => range ?? value ?? [])), ...levels.map(({ value }) => value)];
  const least = values.reduce((least, value) => Math.min(least, value), values[0] ?? 0);
  const most = values.reduce((most, value) => Math.max(most, value), least);
  const bottom = height - BELOW;
  const grid = states ? [0, 1] : gridLines([least, most], isFromZero, GRID_GAPS);
  const gridText = (value: number) => states?.[value] ?? number(value, decimalsOf(grid, DECIMALS_MAX));
  const left = 10 + LETTER * Math.max(...grid.map((value) => widthOf(gridText(value))));
  const y = (value: number) => bottom - ((bottom - TOP) * (value - grid[0]!)) / (grid.at(-1)! - grid[0]!);
  const draw = (width: number) => {
    const inner = width - left - RIGHT;
    const x = (moment: number) => left + (inner * (Math.min(to, Math.max(from, moment)) - from)) / (to - from);
    return (
      <>
        {marked.map((span) => (
          <rect key={span.from} class="gap" x={x(span.from)} y={TOP} width={Math.max(2, x(span.to) - x(span.from))} height={bottom - TOP} />
        ))}
        {grid.map((value) => (
          <g key={value}>
            <path class="ax" d={`M${left} ${Math.round(y(value)) + 0.5}h${inner}`} />
            <text x={left - 8} y={y(value) + 4} text-anchor="end">
              {gridText(value)}
            </text>
          </g>
        ))}
        {times(Math.max(2, Math.floor(inner / TIME_WIDTH))).map(({ at, text }) => (
          <g key={at}>
            <path class="ax0" d={`M${Math.round(x(at)) + 0.5} ${bottom}v5`} />
            <text x={Math.min(x(at), width - (LETTER * text.length) / 2)} y={bottom + 20} text-anchor="middle">
              {text}
            </text>
          </g>
        ))}
        {lines.map((line, index) => (
          <Drawn key={index} line={line} x={x} y={y} />
        ))}
        {levels.map(({ value, text, isLimit }) => (
          <g key={text} class={isLimit ? "level limit" : "level"}>
            <path d={`M${left} ${Math.round(y(value)) + 0.5}h${inner}`} />
            <text x={left + 6} y={y(value) + (levels.some((other) => other.value > value) ? 15 : -5)}>
              {text}
            </text>
          </g>
        ))}
      </>
    );
  };
  return (
    <div class="line-chart live">
      <Drawing height={height} label={label}>
        {draw}
      </Drawing>
      <Pointer from={from} to={to} left={left} tip={tip} />
    </div>
  );
}

function Drawn({ line, x, y }: { line: Line; x: (moment: number) => number; y: (value: number) => number }) {
  const { look, isDashed, points } = line;
  const spots = points.map(({ at, value, isPartial }) => ({ x: x(at), y: value === undefined ? undefined : y(value), isPartial }));
  const edge = (side: 0 | 1) => points.map(({ at, range }) => ({ x: x(at), y: range && y(range[side]) }));
  const marks = markedSpots(spots, look);
  const marksPath = (isPartial: boolean) => marks.flatMap((mark) => (mark.isPartial === isPartial ? markPath(look, mark.x, mark.y) : [])).join("");
  return (
    <g class={`series look-${look} ${isDashed ? "dashed" : ""}`}>
      <path class="band" d={bandPath(edge(0), edge(1))} />
      <path class="line" d={linePath(spots)} />
      <path class="marks" d={marksPath(false)} />
      <path class="marks hollow" d={marksPath(true)} />
    </g>
  );
}

/** Lies over the lines, and follows a mouse or a finger. */
function Pointer({ from, to, left, tip }: Pick<Props, "from" | "to" | "tip"> & { left: number }) {
  const [share, point] = useState<number>();
  const move = (event: PointerEvent) => {
    const box = (event.currentTarget as HTMLElement).getBoundingClientRect();
    point(Math.min(1, Math.max(0, (event.clientX - box.left) / box.width)));
  };
  // A finger leaves when it is lifted, and its owner still wants to read.
  const leave = (event: PointerEvent) => event.pointerType === "mouse" && point(undefined);
  const said = share === undefined ? undefined : tip(from + share * (to - from));
  const place = said ? (said.at - from) / (to - from) : 0;
  const style = { inset: `${TOP}px ${RIGHT}px ${BELOW}px ${left}px` };
  return (
    <div class="pointer" style={style} onPointerMove={move} onPointerDown={move} onPointerLeave={leave} onPointerCancel={() => point(undefined)}>
      {said && (
        <>
          <i style={{ left: `${100 * place}%` }} />
          <div class={`readout ${place < 0.5 ? "at-right" : ""}`}>{said.content}</div>
        </>
      )}
    </div>
  );
}

/** A piece of a line with its mark, for legends. */
export function Swatch({ look, isDashed }: Omit<Line, "points">) {
  return (
    <svg class={`line-key series look-${look} ${isDashed ? "dashed" : ""}`} width="28" height="12" aria-hidden="true">
      <path class="line" d="M1 6h26" />
      <path class="marks" d={markPath(look, 14, 6)} />
    </svg>
  );
}
