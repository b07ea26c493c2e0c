// The lines of a chart and their marks, as SVG paths. Each line has its own colour and its own shape, so that nobody has to tell colours apart.
export interface Point {
  /** Unix ms. */
  at: number;
  /** Absent: the line has a gap here. */
  value?: number;
  /** It rests on less than the others do, so it stands apart from the line, with a hollow mark. */
  isPartial?: boolean;
  /** The lowest and the highest of the values that it stands for. */
  range?: readonly [number, number];
}

/** A point in pixels. */
export interface Spot {
  x: number;
  /** Absent: the line has a gap here. */
  y?: number;
  isPartial?: boolean;
}

/** Around 0,0: circle, square, triangle, diamond, triangle on its tip, plus, cross, bow tie. */
const SHAPES = [
  "m-4 0a4 4 0 1 0 8 0a4 4 0 1 0-8 0z",
  "m-3.5-3.5h7v7h-7z",
  "m0-4.5l4.5 8h-9z",
  "m0-5l5 5l-5 5l-5-5z",
  "m0 4.5l4.5-8h-9z",
  "m-1.5-5h3v3.5h3.5v3h-3.5v3.5h-3v-3.5h-3.5v-3h3.5z",
  "m0-2l2.5-2.5l2 2l-2.5 2.5l2.5 2.5l-2 2l-2.5-2.5l-2.5 2.5l-2-2l2.5-2.5l-2.5-2.5l2-2z",
  "m-4.5-4l9 8v-8l-9 8z",
];

/** The least distance between two marks of an unbroken line, px. */
const MARK_EVERY = 72;

const tenths = (pixels: number): number => Math.round(10 * pixels) / 10;

export const markPath = (look: number, x: number, y: number): string => `M${tenths(x)} ${tenths(y)}${SHAPES[look % SHAPES.length]}`;

const isOnLine = (spot?: Spot): boolean => spot?.y !== undefined && !spot.isPartial;

export function linePath(spots: readonly Spot[]): string {
  const step = (spot: Spot, index: number) => (isOnLine(spot) ? `${isOnLine(spots[index - 1]) ? "L" : "M"}${tenths(spot.x)} ${tenths(spot.y ?? 0)}` : "");
  return spots.map(step).join("");
}

/** The area between two lines that have the same gaps. */
export function bandPath(lower: readonly Spot[], upper: readonly Spot[]): string {
  const begins = lower.flatMap((spot, index) => (isOnLine(spot) && !isOnLine(lower[index - 1]) ? index : []));
  const ends = lower.flatMap((spot, index) => (isOnLine(spot) && !isOnLine(lower[index + 1]) ? index + 1 : []));
  return begins.map((begin, run) => `${linePath([...lower.slice(begin, ends[run]), ...upper.slice(begin, ends[run]).toReversed()])}z`).join("");
}

/** The spots that get a mark: some along the line, each that has no neighbour, and each that is partial. Lines take turns, so that their marks do not hide each other. */
export function markedSpots(spots: readonly Spot[], look: number): Required<Spot>[] {
  const marked: Required<Spot>[] = [];
  let next = (spots[0]?.x ?? 0) + (look * MARK_EVERY) / SHAPES.length;
  for (const [index, { x, y, isPartial = false }] of spots.entries()) {
    const isAlone = !isOnLine(spots[index - 1]) && !isOnLine(spots[index + 1]);
    if (y === undefined || !(isAlone || isPartial || x >= next)) continue;
    marked.push({ x, y, isPartial });
    next = x + MARK_EVERY;
  }
  return marked;
}
