import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { type AlarmSilence, Alarms } from "../../api/generated/admin_pb";
import { noted } from "../../api/session";
import { now } from "../../format/clock";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { w } from "./words";

const HOUR_MS = 3_600_000;
const HOURS = [1, 4, 12, 24, 168, 720];

export function SilenceDialog({ onClose }: { onClose: () => void }) {
  const [silence, change] = useState({ selector: "", code: "", hours: 4 });
  const field = (name: "selector" | "code", label: string, example: string, hint: string) => (
    <label class="field ask">
      <span>{label}</span>
      <input
        class="in mono"
        value={silence[name]}
        placeholder={example}
        onInput={(event) => change({ ...silence, [name]: event.currentTarget.value.trim() })}
      />
      <small class="tiny faint">{hint}</small>
    </label>
  );
  const save = (reason: string) => {
    const { selector, code, hours } = silence;
    return api.alarms.silence({ selector, code, until: now() + hours * HOUR_MS }, because(reason));
  };
  return (
    <Ask title={w.silenceTitle} sub={w.silenceText} leave={w.leave} act={w.silence} onAct={save} onClose={onClose}>
      {field("selector", w.silencePlace, "station=S1,building=12*", w.everywhere)}
      {field("code", w.silenceCode, "line-silent", w.every)}
      <label class="field ask">
        <span>{w.hours}</span>
        <select class="in" value={silence.hours} onChange={(event) => change({ ...silence, hours: Number(event.currentTarget.value) })}>
          {HOURS.map((hours) => (
            <option key={hours} value={hours}>
              {hours < 24 ? w.hour(hours) : w.day(hours / 24)}
            </option>
          ))}
        </select>
      </label>
    </Ask>
  );
}

export function Silences({ silences, onChanged }: { silences: readonly AlarmSilence[]; onChanged: () => void }) {
  if (silences.length === 0) return null;
  const end = (number: number) => void api.alarms.removeSilence({ number }).then(onChanged, noted);
  return (
    <section style={{ marginTop: "32px" }}>
      <h2 class="h2">{w.silences}</h2>
      <table class="tbl cards">
        <tbody>
          {silences.map(({ number, code, selector, until, by, reason }) => (
            <tr key={number}>
              <td>
                <span class="med">{[selector, code].filter(Boolean).join(" · ") || w.all}</span>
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
