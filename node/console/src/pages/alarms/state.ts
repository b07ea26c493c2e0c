// The state of an alarm, as a mark and in words.
import type { Alarm } from "../../api/generated/admin_pb";
import { ago } from "../../format/time";
import type { Kind } from "../../parts/Mark";
import { severityMark } from "../../parts/severity";
import { w } from "./words";

export const markOf = ({ state, severity }: Alarm): Kind => (state === "open" ? severityMark(severity) : "sure");

export function stateText({ state, endedAt, partOf, acknowledgedAt, acknowledgedBy }: Alarm): string {
  if (state !== "open") return partOf ? w.partOf(partOf) : w.over(ago(endedAt));
  return acknowledgedAt ? w.by(acknowledgedBy, ago(acknowledgedAt)) : w.nobody;
}
