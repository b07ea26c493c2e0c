// Grid lines at round numbers around all values. Amounts begin at 0, temperatures do not.
const ROUND = [1, 2, 2.5, 5, 10, 20, 25, 50];
const EPSILON = 1e-9;

function lines(values: readonly number[], fromZero: boolean, gaps: number): number[] {
  const most = Math.max(...values);
  const least = fromZero ? Math.min(0, ...values) : Math.min(...values);
  const power = 10 ** Math.floor(Math.log10((most - least) / gaps || 1));
  const first = (step: number) => Math.floor(least / step + EPSILON) * step;
  const step = ROUND.map((factor) => factor * power).find((step) => first(step) + gaps * step >= most - EPSILON) ?? 100 * power;
  return Array.from({ length: gaps + 1 }, (_, index) => first(step) + index * step);
}

/** Always three. */
export const scale = (values: readonly number[], fromZero: boolean) => lines(values, fromZero, 2) as [number, number, number];

/** At least two, and none beyond the first one above the values. */
export function gridLines(values: readonly number[], fromZero: boolean, gapsAtMost: number): number[] {
  const all = lines(values, fromZero, gapsAtMost);
  const most = Math.max(...values);
  return all.filter((_, index) => index < 2 || all[index - 1]! < most - EPSILON);
}
