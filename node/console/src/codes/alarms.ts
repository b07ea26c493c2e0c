// Alarms: problems, causes of silence, findings, and some that the status does not show.
import { ALARMS, FINDINGS, PROBLEMS } from "./generated/catalogue";
import { problemText, type Trouble } from "./problems";

/** What is wrong, and what to do next. */
export const alarmText = (alarm: Trouble) => problemText(alarm, [ALARMS, FINDINGS].find((table) => alarm.code in table) ?? PROBLEMS);
