// One chart by uPlot: its grid and what is in it. Names, times, gaps and the hair lie over all charts, and are not drawn here.
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { number } from "../../../format/number";
import { decimalsOf } from "../../../parts/measured";
import type { Used } from "./used";

/** Room for the labels of the scale, and above and below the grid. */
export const LEFT = 60;
export const ROOM = 8;
/** An hour of a flat is some ten-thousandths of a MWh. */
const TICK_DECIMALS = 5;

export interface Frame {
  width: number;
  height: number;
  /** Room for the newest values. */
  right: number;
  from: number;
  to: number;
  ticks: [number, number, number];
}

const token = (name: string): string => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
const font = (): string => `12px ${token("--sans")}`;

function options({ width, height, right, from, to, ticks }: Frame): uPlot.Options {
  return {
    width,
    height,
    ms: 1,
    legend: { show: false },
    cursor: { show: false },
    padding: [ROOM, right, ROOM, 0],
    scales: { x: { time: false, range: () => [from, to] }, y: { range: () => [ticks[0], ticks[2]] } },
    axes: [
      { show: false },
      {
        size: LEFT,
        gap: 8,
        font: font(),
        stroke: () => token("--ink-3"),
        grid: { stroke: () => token("--rule"), width: 1 },
        ticks: { show: false },
        splits: () => [...ticks],
        values: (_, splits) => splits.map((value) => number(value, value === 0 ? 0 : decimalsOf(ticks, TICK_DECIMALS))),
      },
    ],
    series: [{}],
  };
}

/** A reading between two gaps has no line: it is a point. So is the newest one. */
function pointsOf(values: readonly (number | null)[]): number[] {
  const last = values.findLastIndex((value) => value !== null);
  const isAlone = (index: number) => values[index - 1] == null && values[index + 1] == null;
  return values.flatMap((value, index) => (value !== null && (index === last || isAlone(index)) ? [index] : []));
}

interface Line {
  colour: string;
  values: (number | null)[];
}

export function drawLines(box: HTMLElement, frame: Frame, at: number[], lines: Line[], isFilled: boolean): uPlot {
  const series = lines.map(({ colour, values }): uPlot.Series => ({
    stroke: () => token(colour),
    fill: isFilled ? () => token("--heat-wash") : undefined,
    width: 1.6,
    spanGaps: false,
    points: { show: true, size: 5, filter: () => pointsOf(values), fill: () => token(colour) },
  }));
  // Between supply and return is what the flat takes.
  const bands = lines.length === 2 ? [{ series: [1, 2] as [number, number], fill: () => `${token(lines[0]!.colour)}14` }] : [];
  return new uPlot({ ...options(frame), series: [{}, ...series], bands }, [at, ...lines.map((line) => line.values)], box);
}

/** `height` is that of one step's amount: a block of three hours is as high as its average hour. */
export interface Block extends Used {
  height: number;
  /** Only of a block of several steps. */
  text: string;
}

function drawBlock(plot: uPlot, block: Block): void {
  const [left, right] = [plot.valToPos(block.from, "x", true), plot.valToPos(block.to, "x", true)].map(Math.round) as [number, number];
  const [top, bottom] = [plot.valToPos(block.height, "y", true), plot.valToPos(0, "y", true)].map(Math.round) as [number, number];
  const { ctx } = plot;
  const pixel = devicePixelRatio;
  const wide = Math.max(pixel, right - left - pixel);
  if (block.status === "held") {
    // Its amount may be nothing: the mark above it is seen all the same.
    const [middle, half] = [left + wide / 2, 4 * pixel];
    ctx.fillStyle = token("--late");
    ctx.fill(new Path2D(`M${middle - half} ${top - pixel}h${2 * half}l${-half} ${-2 * half}z`));
  }
  if (block.status === "estimated") {
    ctx.strokeStyle = token("--filled");
    ctx.lineWidth = pixel;
    ctx.strokeRect(left + pixel / 2, top + pixel / 2, wide - pixel, bottom - top - pixel);
    return;
  }
  if (block.isOne) {
    ctx.globalAlpha = 0.38;
    ctx.fillStyle = token(block.status === "held" ? "--late" : block.status === "manual" ? "--sure" : "--heat");
    ctx.fillRect(left, top, wide, bottom - top);
    ctx.globalAlpha = 1;
    return;
  }
  ctx.strokeStyle = ctx.fillStyle = token("--ink-3");
  ctx.lineWidth = pixel;
  ctx.setLineDash([3 * pixel, 3 * pixel]);
  ctx.strokeRect(left + pixel / 2, top + pixel / 2, wide - pixel, bottom - top - pixel);
  ctx.setLineDash([]);
  ctx.font = `${12 * pixel}px ${token("--sans")}`;
  ctx.textAlign = "center";
  if (ctx.measureText(block.text).width < wide * 1.5) ctx.fillText(block.text, (left + right) / 2, top - 5 * pixel);
}

export function drawBlocks(box: HTMLElement, frame: Frame, blocks: readonly Block[]): uPlot {
  const draw = (plot: uPlot) => {
    plot.ctx.save();
    for (const block of blocks) drawBlock(plot, block);
    plot.ctx.restore();
  };
  const made = options(frame);
  const series: uPlot.Series[] = [{}, { paths: () => null, points: { show: false } }];
  const ends: uPlot.AlignedData = [[frame.from, frame.to], [0, 0]];
  return new uPlot({ ...made, series, hooks: { draw: [draw] } }, ends, box);
}
