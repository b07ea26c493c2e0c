// Values by day as SVG paths. `x` gives where a day begins. A day without a value stays empty.
export type Values = readonly (number | undefined)[];
type Scale = (value: number) => number;

const BAR_WIDTH_MAX = 48;
const fixed = (value: number): number => Number(value.toFixed(1));

/** A value of 0 is a thin bar, so that it is told from no value. */
export function barsPath(values: Values, x: Scale, y: Scale): string {
  const step = x(1) - x(0);
  const width = fixed(Math.min(BAR_WIDTH_MAX, step > 4 ? 0.76 * step : step));
  const bar = (value: number, day: number) => `M${fixed(x(day + 0.5) - width / 2)} ${y(0)}v${Math.round(y(value) - y(0)) || -1}h${width}V${y(0)}z`;
  return values.map((value, day) => (value === undefined ? "" : bar(value, day))).join("");
}

/** A day between two gaps is a short dash. */
export function linePath(values: Values, x: Scale, y: Scale): string {
  const point = (value: number, day: number) => {
    const [middle, top] = [fixed(x(day + 0.5)), fixed(y(value))];
    if (values[day - 1] !== undefined) return `L${middle} ${top}`;
    return values[day + 1] === undefined ? `M${middle - 2} ${top}h4` : `M${middle} ${top}`;
  };
  return values.map((value, day) => (value === undefined ? "" : point(value, day))).join("");
}
