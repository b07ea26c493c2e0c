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
import { headingOf } from "../../parts/headingOf";
import { type SortKeys, sortedBy } from "../../parts/SortHeading";
import { w } from "./words";

const KEYS: SortKeys<Alarm> = {
  what: (alarm) => alarmText(alarm)[0],
  place: ({ place }) => placeText(place),
  since: ({ since }) => since,
  state: ({ endedAt, acknowledgedAt }) => endedAt || acknowledgedAt,
};

interface Props {
  alarms: readonly Alarm[];
  /** There are no older ones. */
  isWhole: boolean;
  onChanged: () => void;
}

export function AlarmTable({ alarms, isWhole, onChanged }: Props) {
  const Heading = headingOf(isWhole);
  const [asked, ask] = useState<Alarm>();
  return (
    <div class="scroll live">
      <table class="tbl cards alarms">
        <thead>
          <tr>
            <Heading by="what">{w.what}</Heading>
            <Heading by="place">{w.place}</Heading>
            <Heading by="since">{w.since}</Heading>
            <Heading by="state">{w.state}</Heading>
            <th class="num">
              <span class="unseen">{w.actions}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {(isWhole ? sortedBy(alarms, KEYS) : alarms).map((alarm) => (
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
