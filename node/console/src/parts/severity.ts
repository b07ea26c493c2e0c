// The severities of alarms and of their rules.
import { said } from "../language/words";
import type { Kind } from "./Mark";

export const SEVERITIES = ["warning", "critical"] as const;

export const severityName = (severity: string): string => said(severity === "critical" ? ["Critical", "严重", "Kritisch"] : ["Warning", "警告", "Warnung"]);

export const severityMark = (severity: string): Kind => (severity === "critical" ? "miss" : "late");
