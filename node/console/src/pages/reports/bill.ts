// The order of the rows of a bill, and its files. Every number in them is the cluster's.
import type { BillGroup, BillRow } from "../../api/generated/admin_pb";
import { remarkText } from "../../codes/bills";
import { civilText } from "../../format/zoned";
import { LEVELS } from "../../parts/placeNames";

type Cell = string | number;

/** By place, then by name: as people go through a house. */
export function sorted(rows: readonly BillRow[]): BillRow[] {
  const order = new Intl.Collator("en", { numeric: true });
  const keys = new Map(rows.map((row) => [row, [...LEVELS.map((place) => row.labels[place] ?? ""), row.meter].join("\t")]));
  return [...rows].sort((a, b) => order.compare(keys.get(a)!, keys.get(b)!) || a.part - b.part);
}

/** With the columns of a file of `hearth report bill`, but for other labels than places. With groups, each row has the sum of its own. */
export function rowsFile(rows: readonly BillRow[], groups: readonly BillGroup[], unit: string, zone: string): Cell[][] {
  const sums = new Map(groups.map((group) => [group.name, group.usedInUnit]));
  const columns: [header: string, cell: (row: BillRow) => Cell][] = [
    ["meter", (row) => row.meter],
    ["identity", (row) => row.identity],
    ["line", (row) => row.line],
    [`begin [${unit}]`, (row) => row.beginInUnit],
    [`begin read [${zone}]`, (row) => civilText(row.beginAt, zone)],
    [`end [${unit}]`, (row) => row.endInUnit],
    [`end read [${zone}]`, (row) => civilText(row.endAt, zone)],
    [`used [${unit}]`, (row) => row.usedInUnit],
    ["remark", (row) => row.remarks.map(remarkText).join("; ")],
    ["status", (row) => row.status],
    ["from", (row) => row.from],
    ["to", (row) => row.to],
    ["account", (row) => row.account],
  ];
  if (groups.length > 0) columns.push(["group", (row) => row.group], [`group total [${unit}]`, (row) => sums.get(row.group) ?? ""]);
  const cells = (row: BillRow) => [...LEVELS.map((place) => row.labels[place] ?? ""), ...columns.map(([, cell]) => cell(row))];
  return [[...LEVELS, ...columns.map(([header]) => header)], ...rows.map(cells)];
}

/** The groups, and the sum of all in the last row. */
export function sumsFile(by: string, groups: readonly BillGroup[], sum: BillGroup): Cell[][] {
  const cells = (group: BillGroup) => [group.name, group.rows, group.usedInUnit, group.toCheck, group.missing, group.held];
  return [[by, "rows", `used [${sum.unit}]`, "to check", "without value", "held"], ...groups.map(cells), cells({ ...sum, name: "total" })];
}
