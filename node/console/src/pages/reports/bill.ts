// What is calculated from the rows of a bill, and how they are written.
import type { BillRemark, BillRow } from "../../api/generated/admin_pb";
import { REMARKS } from "../../codes/generated/catalogue";
import { say } from "../../codes/say";
import { number } from "../../format/number";
import { civil, clockWithSeconds } from "../../format/zoned";

export const PLACES = ["region", "station", "community", "building", "unit", "household"] as const;

/** Joules or millilitres in one unit, as bills have it. */
export const UNITS = { kWh: 3_600_000, MWh: 3_600_000_000, GJ: 1_000_000_000, "m³": 1_000_000 } as const;
export type Unit = keyof typeof UNITS;

const DIGITS = 3;

/** On the screen all values of a column have as many digits. */
const SHOWN_DIGITS: Readonly<Record<Unit, number>> = { kWh: 1, MWh: 3, GJ: 3, "m³": 2 };

export const shown = (value: number | undefined, unit: Unit): string =>
  value === undefined ? "–" : number(value / UNITS[unit], SHOWN_DIGITS[unit]);

/** `1234.5`, for files; rounded half away from zero, without zeros at the end. */
export function plain(value: number | undefined, unit: Unit): string {
  if (value === undefined) return "";
  const thousandths = Math.round((Math.abs(value) * 10 ** DIGITS) / UNITS[unit]);
  const text = (thousandths / 10 ** DIGITS).toFixed(DIGITS).replace(/\.?0+$/, "");
  return value < 0 && thousandths > 0 ? `-${text}` : text;
}

export const placeOf = ({ labels }: BillRow): string =>
  PLACES.map((place) => labels[place]).filter(Boolean).join(" / ");

/** By place, then by name: as people go through a house. */
export function sorted(rows: readonly BillRow[]): BillRow[] {
  const order = new Intl.Collator("en", { numeric: true });
  const keys = new Map(rows.map((row) => [row, [...PLACES.map((place) => row.labels[place] ?? ""), row.meter].join("\t")]));
  return [...rows].sort((a, b) => order.compare(keys.get(a)!, keys.get(b)!) || a.part - b.part);
}

export const remarkText = (remark: BillRemark): string => say(REMARKS, remark) ?? remark.text;

export interface Sum {
  name: string;
  rows: number;
  used: number;
  toCheck: number;
  /** Of which nothing is known. */
  noValue: number;
}

function add(sum: Sum, row: BillRow): Sum {
  sum.rows += 1;
  sum.used += row.used ?? 0;
  sum.toCheck += row.remarks.length > 0 ? 1 : 0;
  sum.noValue += row.used === undefined ? 1 : 0;
  return sum;
}

const nothing = (name: string): Sum => ({ name, rows: 0, used: 0, toCheck: 0, noValue: 0 });

export const total = (rows: readonly BillRow[]): Sum => rows.reduce(add, nothing(""));

/** A building is one of its community and station: there may be others with its number. */
export function sums(rows: readonly BillRow[], by: "station" | "building"): Sum[] {
  const labels = PLACES.slice(0, PLACES.indexOf(by) + 1);
  const groups = new Map<string, Sum>();
  for (const row of rows) {
    const name = labels.map((label) => row.labels[label]).filter(Boolean).join(" / ");
    groups.set(name, add(groups.get(name) ?? nothing(name), row));
  }
  return [...groups.values()];
}

/** `2026-11-01 00:00:12` */
export function civilText(ms: number, zone: string): string {
  if (!ms) return "";
  const time = civil(ms, zone);
  const two = (value: number) => String(value).padStart(2, "0");
  return `${time.year}-${two(time.month)}-${two(time.day)} ${clockWithSeconds(time)}`;
}

/** With the same columns as a file of `hearth report bill`. */
export function table(rows: readonly BillRow[], unit: Unit, zone: string): string[][] {
  const inUnit = `[${unit.replace("³", "3")}]`;
  const values = ["meter", "identity", "line", `begin ${inUnit}`, `begin read [${zone}]`, `end ${inUnit}`, `end read [${zone}]`];
  const header = [...PLACES, ...values, `used ${inUnit}`, "remark"];
  const cells = rows.map((row) => [
    ...PLACES.map((place) => row.labels[place] ?? ""),
    row.meter,
    row.identity,
    row.line,
    plain(row.begin, unit),
    civilText(row.beginAt, zone),
    plain(row.end, unit),
    civilText(row.endAt, zone),
    plain(row.used, unit),
    row.remarks.map(remarkText).join("; "),
  ]);
  return [header, ...cells];
}
