import "./alarms.css";
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { type Alarm, Alarms } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { alarmText } from "../../codes/alarms";
import { ago, when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { type Kind, Say } from "../../parts/Mark";
import { placeText } from "../../parts/placeNames";
import { Sentence } from "../../parts/Sentence";
import { w } from "./words";

interface Props {
  alarms: readonly Alarm[];
  onChanged: () => void;
}

export function AlarmTable({ alarms, onChanged }: Props) {
  const [asked, ask] = useState<Alarm>();
  return (
    <div class="scroll live">
      <table class="tbl cards alarms">
        <thead>
          <tr>
            <th>{w.what}</th>
            <th>{w.place}</th>
            <th>{w.since}</th>
            <th>{w.state}</th>
            <th class="num">
              <span class="unseen">{w.actions}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {alarms.map((alarm) => (
            <AlarmRow key={alarm.number} alarm={alarm} onAsk={() => ask(alarm)} />
          ))}
        </tbody>
      </table>
      {asked && (
        <Acknowledge
          alarm={asked}
          onClose={() => {
            ask(undefined);
            onChanged();
          }}
        />
      )}
    </div>
  );
}

function AlarmRow({ alarm, onAsk }: { alarm: Alarm; onAsk: () => void }) {
  const [what, remedy] = alarmText(alarm);
  const isOpen = alarm.state === "open";
  return (
    <tr>
      <td>
        <Say kind={mark(alarm)}>
          <span class="b" style={{ whiteSpace: "normal" }}>{what}</span>
        </Say>
        {isOpen && (
          <>
            <br />
            <span class="small dim">
              <Sentence text={remedy} /> <FindingLink alarm={alarm} />
            </span>
          </>
        )}
      </td>
      <td class="dim">{placeText(alarm.place)}</td>
      <td class="nowrap">
        <time dateTime={new Date(alarm.since).toISOString()}>{when(alarm.since)}</time>
      </td>
      <td>
        {state(alarm)}
        {alarm.note && (
          <>
            <br />
            <span class="small dim">{alarm.note}</span>
          </>
        )}
        {alarm.silencedUntil > 0 && (
          <>
            <br />
            <span class="small dim">{w.silencedUntil(when(alarm.silencedUntil))}</span>
          </>
        )}
      </td>
      <td class="num nowrap">
        {isOpen && !alarm.acknowledgedAt && (
          <Act call={Alarms.method.acknowledge} onClick={onAsk}>
            {w.acknowledge}
          </Act>
        )}
      </td>
    </tr>
  );
}

function FindingLink({ alarm: { code, parameters } }: { alarm: Alarm }) {
  if (!parameters.finding && code !== "findings-without-alarm") return null;
  return (
    <a class="link nowrap" href={parameters.finding ? at.finding(parameters.finding) : at.findings()}>
      {parameters.finding ? w.evidence : w.findings}
    </a>
  );
}

function mark({ state, severity }: Alarm): Kind {
  if (state !== "open") return "sure";
  return severity === "critical" ? "miss" : "late";
}

function state({ state, endedAt, partOf, acknowledgedAt, acknowledgedBy }: Alarm): string {
  if (state !== "open") return partOf ? w.partOf(partOf) : w.over(ago(endedAt));
  return acknowledgedAt ? w.by(acknowledgedBy, ago(acknowledgedAt)) : w.nobody;
}

function Acknowledge({ alarm, onClose }: { alarm: Alarm; onClose: () => void }) {
  const [note, setNote] = useState("");
  return (
    <Ask
      title={w.acknowledgeTitle(alarm.number)}
      sub={w.acknowledgeText}
      leave={w.leave}
      act={w.acknowledge}
      onAct={(reason) => api.alarms.acknowledge({ numbers: [alarm.number], note }, because(reason))}
      onClose={onClose}
    >
      <label class="field ask">
        <span>{w.note}</span>
        <input class="in" value={note} placeholder={w.noteExample} onInput={(event) => setNote(event.currentTarget.value)} />
      </label>
    </Ask>
  );
}
