// Alarms: problems, causes of silence, findings, and some that the status does not show.
import { findingText } from "./findings";
import { ALARMS, FINDINGS, PROBLEMS } from "./generated/catalogue";
import { problemText, type Trouble } from "./problems";

/** What is wrong, and what to do next. */
export function alarmText(alarm: Trouble): readonly [what: string, remedy: string] {
  const { code, parameters, what, remedy } = alarm;
  if (code in FINDINGS) return findingText({ kind: code, parameters, what, check: remedy, indication: parameters.indication ?? "" });
  return problemText(alarm, code in ALARMS ? ALARMS : PROBLEMS);
}

/** The Findings page has these, in the order of their rank. */
export const isOfFindings = ({ code, parameters }: Trouble): boolean => "finding" in parameters || code === "findings-without-alarm";
