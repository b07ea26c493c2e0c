// The dot in the header: the worst open alarm, by its colour and its shape.
import { useAnswer } from "../api/answer";
import { api } from "../api/client";
import { isStale } from "../api/status";
import { at } from "../browser/places";
import { counted, number } from "../format/number";
import { words } from "../language/words";

const EVERY_MS = 10_000;

const w = words({
  unknown: ["Whether an alarm is open is not known", "报警状态未知", "Ob ein Alarm offen ist, ist nicht bekannt"],
  none: ["No alarm is open", "当前无报警", "Kein Alarm ist offen"],
  open: (n: number, critical: number) => [
    `${counted(n, "open alarm")}, ${number(critical)} critical`,
    `${number(n)} 条报警，${number(critical)} 条严重`,
    `${counted(n, "offener Alarm", "offene Alarme")}, ${number(critical)} kritisch`,
  ],
});

export function AlarmDot() {
  const { value, failure } = useAnswer((options) => api.alarms.list({ state: "open", limit: 1 }, options), [], EVERY_MS);
  const { open, openCritical } = value ?? { open: 0, openCritical: 0 };
  // An alarm that was open stays on show while the cluster does not answer; "none" is not claimed then.
  const quiet = !value || failure || isStale.value ? "unknown" : "none";
  const worst = openCritical > 0 ? "critical" : open > 0 ? "warning" : quiet;
  const text = open > 0 ? w.open(open, openCritical) : w[quiet];
  return (
    <a class={`alarm-dot is-${worst}`} href={at.alarms()} title={text} aria-label={text}>
      <i class="pulse" />
      {open > 0 && number(open)}
    </a>
  );
}
