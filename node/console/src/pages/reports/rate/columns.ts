// The columns of the read rate, for sorting and for its file.
import type { LedgerGroup } from "../../../api/generated/admin_pb";
import { cutPercent } from "../../../format/number";
import { closedSlots, readSlots } from "../../../parts/readRate";
import { sortedBy } from "../../../parts/SortHeading";

export const COUNTS = ["due", "onTime", "late", "backfilled", "missed", "waiting", "open", "unaccounted"] as const;
export type Count = (typeof COUNTS)[number];

const rate = (row: LedgerGroup): number | undefined => cutPercent(readSlots(row), closedSlots(row));

/** The call has no order to ask for, and gives all groups at once. */
export function inOrder(rows: readonly LedgerGroup[], by: readonly string[]): readonly LedgerGroup[] {
  const names = by.map((group, index) => [group, (row: LedgerGroup) => row.names[index]] as const);
  const counts = COUNTS.map((count) => [count, (row: LedgerGroup) => row[count]] as const);
  return sortedBy(rows, { ...Object.fromEntries(names), ...Object.fromEntries(counts), rate });
}

export const csvRows = (rows: readonly LedgerGroup[], by: readonly string[]): (string | number)[][] => [
  [...by, ...COUNTS.map((count) => (count === "onTime" ? "on_time" : count)), "success_percent"],
  ...rows.map((row) => [...row.names, ...COUNTS.map((count) => row[count]), rate(row) ?? ""]),
];
