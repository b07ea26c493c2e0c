// What the ledger can group by, and how the names in its answer are shown.
import { nodeName } from "../../../api/status";
import { missedName } from "../../../codes/missed";
import { scheduleText } from "../../../codes/schedules";
import { dayText, momentText } from "../../../format/calendar";
import { w as reports } from "../words";
import { w } from "./words";

const OF_ALL_REPORTS = ["region", "station", "community", "building", "line", "meter"] as const;
const OWN = ["model", "schedule", "node", "reason"] as const;

export const groupTitles = (): Map<string, string> =>
  new Map<string, string>([
    ["day", reports.day],
    ["hour", w.hour],
    ...OF_ALL_REPORTS.map((group) => [group, reports[group]] as const),
    ...OWN.map((group) => [group, w[group]] as const),
  ]);

const SHOWN = new Map<string, (name: string) => string>([
  ["day", dayText],
  ["hour", momentText],
  ["reason", missedName],
  ["schedule", scheduleText],
  ["node", (id) => nodeName(Number(id))],
]);

export const nameIn = (group: string, name?: string): string => (name ? (SHOWN.get(group)?.(name) ?? name) : "–");
