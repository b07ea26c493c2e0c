import { api, because } from "../../api/client";
import { type Alarm, type AlarmSilence, Alarms } from "../../api/generated/admin_pb";
import { alarmText } from "../../codes/alarms";
import { now } from "../../format/clock";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { Input, Select, useForm } from "../../parts/Field";
import { PlacePicker, selectorText } from "../../parts/PlacePicker";
import { w } from "./words";

const HOUR_MS = 3_600_000;
const HOURS = [1, 4, 12, 24, 168, 720];

interface DialogProps {
  /** Their codes are offered. */
  alarms: readonly Alarm[];
  /** What the form begins with. */
  selector?: string;
  code?: string;
  onClose: () => void;
}

export function SilenceDialog({ alarms, selector = "", code = "", onClose }: DialogProps) {
  const [form, field] = useForm({ selector, code, hours: "4" });
  const codes = [...new Map(alarms.map((alarm) => [alarm.code, alarmText(alarm)[0]]))];
  const save = (reason: string) =>
    api.alarms.silence({ selector: form.selector.trim(), code: form.code.trim(), until: now() + Number(form.hours) * HOUR_MS }, because(reason));
  const durations = HOURS.map((hours) => [String(hours), hours < 24 ? w.hour(hours) : w.day(hours / 24)] as const);
  return (
    <Ask title={w.silenceTitle} sub={w.silenceText} leave={w.leave} act={w.silence} onAct={save} onClose={onClose}>
      <PlacePicker label={w.silencePlace} class="ask" {...field("selector")} />
      <div class="fields ask">
        <Input label={w.silenceCode} placeholder={w.all} suggestions={codes} {...field("code")} />
        <Select label={w.hours} among={durations} {...field("hours")} />
      </div>
    </Ask>
  );
}

export function Silences({ silences, onChanged }: { silences: readonly AlarmSilence[]; onChanged: () => void }) {
  if (silences.length === 0) return null;
  const end = (number: number) => api.alarms.removeSilence({ number }).then(onChanged);
  return (
    <section style={{ marginTop: "32px" }}>
      <h2 class="h2">{w.silences}</h2>
      <table class="tbl cards">
        <tbody>
          {silences.map(({ number, code, selector, until, by, reason }) => (
            <tr key={number}>
              <td>
                <span class="med">{[selectorText(selector), code].filter(Boolean).join(" · ") || w.all}</span>
              </td>
              <td>{w.until(when(until), by)}</td>
              <td>{reason}</td>
              <td class="num">
                <Act call={Alarms.method.removeSilence} onClick={() => end(number)}>
                  {w.end}
                </Act>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
