// Numbers as people read them: thousands with a comma, in both languages.
export function number(value: number, decimals = 0): string {
  return value.toLocaleString("en-US", { minimumFractionDigits: decimals, maximumFractionDigits: decimals });
}

/** `99.31 %`. Never 100 % where something is missing. */
export function percent(part: number, whole: number, decimals = 2): string {
  if (whole <= 0) return "–";
  const step = 10 ** decimals;
  const rounded = Math.floor((100 * step * part) / whole) / step;
  return `${number(rounded, decimals)} %`;
}

/** `1 line`, `2 lines`. */
export function counted(value: number, one: string, many = `${one}s`): string {
  return `${number(value)} ${value === 1 ? one : many}`;
}

/** `12.4 MB` */
export function bytes(value: number): string {
  const units = ["B", "kB", "MB", "GB", "TB"];
  const power = Math.min(units.length - 1, Math.max(0, Math.floor(Math.log10(Math.max(1, value)) / 3)));
  return `${number(value / 1000 ** power, power > 0 && value / 1000 ** power < 100 ? 1 : 0)} ${units[power]}`;
}

/** A decimal of the cluster, such as 1234.5, with all its digits and at least so many decimals. It never becomes a float. */
export function decimal(text: string, decimals = 0): string {
  if (!text) return "–";
  const [whole = "", fraction = ""] = text.split(".");
  const padded = fraction.padEnd(decimals, "0");
  return `${whole.replace(/\B(?=(\d{3})+$)/g, ",")}${padded && "."}${padded}`;
}

/** Writes the decimals of a column so that their points stand under each other. */
export function aligned(column: readonly string[]): (text: string) => string {
  const decimals = column.reduce((most, text) => Math.max(most, text.split(".")[1]?.length ?? 0), 0);
  return (text) => decimal(text, decimals);
}

/** A difference: `+12.50` */
export const signed = (text: string): string => (Number(text) > 0 ? `+${decimal(text)}` : decimal(text));
