// Numbers as people read them: 1,234.5 in English and Chinese, 1.234,5 in German.
import { locale, said } from "../language/words";

export const decimalMark = (): string => said([".", ".", ","]);
export const groupMark = (): string => said([",", ",", "."]);

export function number(value: number, decimals = 0): string {
  return value.toLocaleString(locale(), { minimumFractionDigits: decimals, maximumFractionDigits: decimals });
}

/** `99.31 %`; a dash where there is none. */
export const percentText = (value: number | undefined, decimals = 2): string => (value === undefined ? "–" : `${number(value, decimals)} %`);

/** Cut, not rounded: never 100 % where something is missing. */
export function percent(part: number, whole: number, decimals = 2): string {
  const step = 10 ** decimals;
  return percentText(whole <= 0 ? undefined : Math.floor((100 * step * part) / whole) / step, decimals);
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
  return `${whole.replace(/\B(?=(\d{3})+$)/g, groupMark())}${padded && decimalMark()}${padded}`;
}

/** Money has at least two decimals, and a price may have more: `8.50`, `0.1234`. */
export const price = (text: string): string => decimal(text, 2);

const TOTAL_DECIMALS: Readonly<Record<string, number>> = { Wh: 0, kWh: 0, MJ: 0, MWh: 3, GJ: 3, Gcal: 3 };

/** A total of energy without the digits that estimates add, still as the cluster writes it. Other units keep theirs. */
export const roundedTotal = (text: string, unit: string): string => rounded(text, TOTAL_DECIMALS[unit]);

/** An estimate of allocator units has no decimals worth showing. */
export const estimate = (text: string, unit: string): string => decimal(rounded(text, unit === "units" ? 0 : undefined));

function rounded(text: string, decimals: number | undefined): string {
  const [, sign, whole, fraction = ""] = /^(-?)(\d+)\.(\d+)$/.exec(text) ?? [];
  if (decimals === undefined || fraction.length <= decimals) return text;
  const steps = (BigInt(whole + fraction.slice(0, decimals + 1)) + 5n) / 10n;
  const digits = String(steps).padStart(decimals + 1, "0");
  const point = digits.length - decimals;
  return `${steps ? sign : ""}${digits.slice(0, point)}${decimals ? "." : ""}${digits.slice(point)}`;
}

/** `193,697` of 193696.856 kWh. */
export const total = (text: string, unit: string): string => decimal(roundedTotal(text, unit));

/** A difference: `+12.50` */
export const signed = (text: string): string => (Number(text) > 0 ? `+${decimal(text)}` : decimal(text));

/** Amounts by currency. */
export const money = (amounts: Readonly<Record<string, string>> = {}, written: (text: string) => string = decimal): string =>
  Object.entries(amounts)
    .map(([currency, amount]) => `${written(amount)}\u00a0${currency}`)
    .join(", ") || "–";
