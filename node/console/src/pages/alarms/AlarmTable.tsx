import "./alarms.css";
import { useState } from "preact/hooks";
import { type Alarm, Alarms } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { alarmText } from "../../codes/alarms";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Say } from "../../parts/Mark";
import { placeText } from "../../parts/placeNames";
import { Sentence } from "../../parts/Sentence";
import { SortHeading } from "../../parts/SortHeading";
import { Acknowledge } from "./Acknowledge";
import { markOf, stateText } from "./state";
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
        <Say kind={markOf(alarm)}>
          <a class="b link" href={at.alarm(alarm.number)} style={{ whiteSpace: "normal" }}>{what}</a>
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
        {stateText(alarm)}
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
