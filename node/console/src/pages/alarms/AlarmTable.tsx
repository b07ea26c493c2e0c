import "./alarms.css";
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { type Alarm, Alarms } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { alarmText } from "../../codes/alarms";
import { ago, when } from "../../format/time";
import { Act } from "../../parts/Act";
import { AskNote } from "../../parts/AskNote";
import { type Kind, Say } from "../../parts/Mark";
import { placeText } from "../../parts/placeNames";
import { Sentence } from "../../parts/Sentence";
import { SortHeading } from "../../parts/SortHeading";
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
            <SortHeading by="what">{w.what}</SortHeading>
            <SortHeading by="place">{w.place}</SortHeading>
            <SortHeading by="since">{w.since}</SortHeading>
            <SortHeading by="state">{w.state}</SortHeading>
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
        {alarm.parameters.finding && (
          <p>
            <a class="link small" href={at.finding(alarm.parameters.finding)}>
              {w.evidence}
            </a>
          </p>
        )}
        {isOpen && (
          <>
            <br />
            <span class="small dim">
              <Sentence text={remedy} />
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

function mark({ state, severity }: Alarm): Kind {
  if (state !== "open") return "sure";
  return severity === "critical" ? "miss" : "late";
}

function state({ state, endedAt, partOf, acknowledgedAt, acknowledgedBy }: Alarm): string {
  if (state !== "open") return partOf ? w.partOf(partOf) : w.over(ago(endedAt));
  return acknowledgedAt ? w.by(acknowledgedBy, ago(acknowledgedAt)) : w.nobody;
}

function Acknowledge({ alarm, onClose }: { alarm: Alarm; onClose: () => void }) {
  return (
    <AskNote
      title={w.acknowledgeTitle(alarm.number)}
      sub={w.acknowledgeText}
      label={w.note}
      example={w.noteExample}
      act={w.acknowledge}
      onAct={(note) => api.alarms.acknowledge({ numbers: [alarm.number], note }, because(note))}
      onClose={onClose}
    />
  );
}
