// All readings of a span as a CSV file. Its columns are named as in a file of `hearth reading export`.
import { api } from "../../api/client";
import type { ExportRow } from "../../api/generated/admin_pb";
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

const COLUMNS: readonly [header: string, cell: (row: ExportRow, zone: string) => Cell][] = [
  ["meter", (row) => row.meter],
  ["line", (row) => row.line],
  ["slot [UTC]", (row) => utc(row.slot)],
  ["slot [ZONE]", (row, zone) => civilText(row.slot, zone)],
  ["kind", (row) => row.kind],
  ["read_at [UTC]", (row) => utc(row.readAt)],
  ["read_at [ZONE]", (row, zone) => civilText(row.readAt, zone)],
  ["energy [kWh]", (row) => kwh(row.energyJoule)],
  ["cooling_energy [kWh]", (row) => kwh(row.coolingEnergyJoule)],
  ["volume [m3]", (row) => scaled(row.volumeMillilitre, 6)],
  ["power [kW]", (row) => scaled(row.powerMilliwatt, 6)],
  ["flow [m3/h]", (row) => scaled(row.flowMillilitrePerHour, 6)],
  ["supply_temp [degC]", (row) => scaled(row.supplyMilliCelsius, 3)],
  ["return_temp [degC]", (row) => scaled(row.returnMilliCelsius, 3)],
  ["temp_difference [K]", (row) => scaled(row.differenceMillikelvin, 3)],
  ["operating_time [s]", (row) => row.operatingSeconds ?? ""],
  ["on_time [s]", (row) => row.onSeconds ?? ""],
  ["error_flags", (row) => row.errorFlags ?? ""],
  ["meter_time", (row) => row.meterTime],
  ["valve", (row) => row.valve],
  ["quality", (row) => row.quality ?? ""],
  ["missed", (row) => row.missed],
  ["region", (row) => row.region],
  ["station", (row) => row.station],
  ["community", (row) => row.community],
  ["building", (row) => row.building],
  ["unit", (row) => row.unit],
  ["household", (row) => row.household],
  ["labels", (row) => row.labels],
];

/** Local times are left out where they are those of UTC. */
const columns = (zone: string) => COLUMNS.filter(([name]) => zone !== "UTC" || !name.includes("ZONE"));

export const header = (zone: string): string => csvText([columns(zone).map(([name]) => name.replace("ZONE", zone))]);
export const lines = (rows: readonly ExportRow[], zone: string): string =>
  csvText(rows.map((row) => columns(zone).map(([, cell]) => cell(row, zone))));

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
    if (about > ROWS_MAX) return { tooMany: about };
    if (part.rows.length > 0) parts.push(new Blob([lines(part.rows, zone)]));
    rows += part.rows.length;
    onRows(rows, about);
    // Only this part says that nothing is missing.
    if (part.total !== undefined) return part.total === rows ? { rows, parts } : "cut";
  }
  return "cut";
}
