// All readings of a span as a CSV file. Its columns are those of `hearth reading export`.
import { api } from "../../api/client";
import type { ExportRow, Point } from "../../api/generated/admin_pb";
import { COLUMNS, FLAGS } from "../../codes/generated/exportColumns";
import { civilText } from "../../format/zoned";
import { csvText } from "../../parts/csvFile";

/** More rows than this are no work for a browser. */
export const ROWS_MAX = 1_000_000;

type Cell = string | number;

/** Exact, without zeros at the end. */
function scaled(value: number | undefined, digits: number): string {
  if (value === undefined) return "";
  const text = String(Math.abs(value)).padStart(digits + 1, "0");
  const [whole, rest] = [text.slice(0, text.length - digits), text.slice(text.length - digits).replace(/0+$/, "")];
  return `${value < 0 ? "-" : ""}${whole}${rest && "."}${rest}`;
}

/** Finer than one joule, so that these can be calculated back. */
const kwh = (joule: number | undefined): string =>
  joule === undefined ? "" : (joule / 3_600_000).toFixed(7).replace(/\.?0+$/, "");

const utc = (ms: number): string => (ms ? new Date(ms).toISOString() : "");

const flags = (quality: number | undefined): string => FLAGS.filter((name, bit) => name && ((quality ?? 0) >>> bit) & 1).join("+");

/** `S1=10.52 °C`, `pump=running`, or `S2=` without a value. */
const pointText = ({ name, millionths, unit, state }: Point): string => `${name}=${state || scaled(millionths, 6)}${millionths !== undefined && unit ? ` ${unit}` : ""}`;

function cell(row: ExportRow, [, format, field]: (typeof COLUMNS)[number], zone: string): Cell {
  switch (format) {
    case "utc":
      return utc(row[field]);
    case "local":
      return civilText(row[field], zone);
    case "kwh":
      return kwh(row[field]);
    case "points":
      return row[field].map(pointText).join(";");
    case "flags":
      return flags(row[field]);
    case "text":
    case "whole":
    case "id":
      return row[field] ?? "";
    default:
      return scaled(row[field], format);
  }
}

/** The words of the flags follow the labels, so that no column of earlier files moves. */
const ORDERED = COLUMNS.filter(([, format]) => format !== "flags").flatMap((column) =>
  column[0] === "labels" ? [column, ...COLUMNS.filter(([, format]) => format === "flags")] : [column],
);

/** Local times are left out where they are those of UTC. */
const columns = (zone: string) => ORDERED.filter(([, format]) => zone !== "UTC" || format !== "local");

export const header = (zone: string): string => csvText([columns(zone).map(([name]) => name.replace("ZONE", zone))]);
export const lines = (rows: readonly ExportRow[], zone: string): string =>
  csvText(rows.map((row) => columns(zone).map((column) => cell(row, column, zone))));

export interface Wanted {
  from: number;
  to: number;
  selector: string;
  missed: boolean;
}

export type End = { rows: number; parts: Blob[] } | { tooMany: number } | "cut";

export async function exported(
  wanted: Wanted,
  zone: string,
  onRows: (rows: number, about: number) => void,
  signal: AbortSignal,
): Promise<End> {
  // The browser keeps large files on its disk, not in this page's memory.
  const parts = [new Blob([header(zone)])];
  let [rows, about] = [0, 0];
  for await (const part of api.readings.export(wanted, { signal })) {
    about = part.about || about;
    // A node of an earlier release gives no low estimate.
    const least = Math.max(part.lowEstimate, rows + part.rows.length);
    if (least > ROWS_MAX) return { tooMany: least };
    if (part.rows.length > 0) parts.push(new Blob([lines(part.rows, zone)]));
    rows += part.rows.length;
    onRows(rows, about);
    // Only this part says that nothing is missing.
    if (part.total !== undefined) return part.total === rows ? { rows, parts } : "cut";
  }
  return "cut";
}
