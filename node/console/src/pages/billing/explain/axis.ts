// The scale of a register's curve. A spike, a false zero or a jump would flatten the rest, so the scale is broken where no
// reading lies for a long way:
//
//   990,000 |        x
//           :  (broken)
//     1,300 |            . '
//     1,000 | . ' '  '

/** A distance between two values is left out if it is so many times as large as all smaller ones together. */
const FLATTENS = 4;
/** The part of the height that one break gets, and that all get together. */
const BREAK = 0.14;
const BREAKS = 0.45;

/** Values without a break between them, and where they lie: 0 is the bottom, 1 the top. */
export interface Band {
  least: number;
  most: number;
  bottom: number;
  top: number;
}

/** From which distance on the scale is broken. At least half of the distances are ordinary. */
function breakingDistance(sorted: readonly number[]): number {
  const distances = sorted
    .slice(1)
    .map((value, index) => value - sorted[index]!)
    .sort((a, b) => a - b);
  let smaller = 0;
  for (const [index, distance] of distances.entries()) {
    if (index >= distances.length / 2 && distance > FLATTENS * smaller) return distance;
    smaller += distance;
  }
  return Number.POSITIVE_INFINITY;
}

/** From the bottom to the top. */
export function bands(values: readonly number[]): Band[] {
  const sorted = [...new Set(values)].sort((a, b) => a - b);
  const limit = breakingDistance(sorted);
  const found: Band[] = [];
  for (const value of sorted) {
    const last = found.at(-1);
    if (last && value - last.most < limit) last.most = value;
    else found.push({ least: value, most: value, bottom: 0.5, top: 0.5 });
  }
  const length = found.reduce((sum, { least, most }) => sum + most - least, 0);
  if (length === 0) return found;
  const gap = Math.min(BREAK, BREAKS / found.length);
  let bottom = 0;
  for (const band of found) {
    band.bottom = bottom;
    band.top = bottom + ((1 - gap * (found.length - 1)) * (band.most - band.least)) / length;
    bottom = band.top + gap;
  }
  return found;
}

/** Where one of the values lies. */
export function heightOf(scale: readonly Band[], value: number): number {
  const { least, most, bottom, top } = scale.find((band) => value <= band.most)!;
  return most === least ? bottom : bottom + ((top - bottom) * (value - least)) / (most - least);
}
