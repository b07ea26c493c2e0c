// Five shades of equal width between the least and the most of the usual homes. One broken meter must not make all others look alike.
export const SHADES = 5;
/** So many of the values at each end are outside the range, and get its first or last shade. */
const OUTLIERS = 0.05;

/** The four values at which the shade changes; none if the homes do not differ. */
export function limitsOf(values: readonly number[]): number[] {
  const sorted = values.toSorted((a, b) => a - b);
  const between = (skipped: number) => [sorted[skipped] ?? 0, sorted.at(-1 - skipped) ?? 0] as const;
  const usual = between(Math.round(OUTLIERS * sorted.length));
  const [least, most] = usual[0] < usual[1] ? usual : between(0);
  return least === most ? [] : Array.from({ length: SHADES - 1 }, (_, index) => least + ((most - least) * (index + 1)) / SHADES);
}

/** 0 is the palest. */
export function shadeOf(value: number, limits: readonly number[], isLowBad = false): number {
  const passed = limits.filter((limit) => value >= limit).length;
  return isLowBad ? limits.length - passed : passed;
}
