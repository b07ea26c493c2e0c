// Alarms: problems, causes of silence, and some that the status does not show.
import { ALARMS, PROBLEMS } from "./generated/catalogue";
import { problemText, type Trouble } from "./problems";

/** What is wrong, and what to do next. */
export const alarmText = (alarm: Trouble) => problemText(alarm, alarm.code in ALARMS ? ALARMS : PROBLEMS);
