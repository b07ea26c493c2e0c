// The columns of the read rate, for sorting and for its file.
import type { LedgerGroup } from "../../../api/generated/admin_pb";
import { askedSort } from "../../../parts/SortHeading";

export const COUNTS = ["due", "onTime", "late", "backfilled", "missed", "waiting", "open", "unaccounted"] as const;
export type Count = (typeof COUNTS)[number];

export const sortName = (count: Count): string => (count === "onTime" ? "on-time" : count);

/** The address may still name a group that is no longer chosen, which the cluster would refuse. */
export function sortAmong(by: readonly string[]): string {
  const sort = askedSort();
  return [...by, ...COUNTS.map(sortName), "rate"].includes(sort.replace(/^-/, "")) ? sort : "";
}

export const csvRows = (rows: readonly LedgerGroup[], by: readonly string[]): (string | number)[][] => [
  [...by, ...COUNTS.map((count) => (count === "onTime" ? "on_time" : count)), "success_percent"],
  ...rows.map((row) => [...row.names, ...COUNTS.map((count) => row[count]), row.successPercent ?? ""]),
];
