// Open alarms, a line each.
import "./now.css";
import type { Alarm } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { alarmText } from "../../codes/alarms";
import { ago } from "../../format/time";
import { Mark } from "../Mark";
import { placeText } from "../placeNames";
import { w } from "./words";

export function AlarmList({ alarms }: { alarms: readonly Alarm[] }) {
  return (
    <ul class="now-alarms">
      {alarms.map((alarm) => (
        <AlarmRow key={alarm.number} alarm={alarm} />
      ))}
    </ul>
  );
}

function AlarmRow({ alarm }: { alarm: Alarm }) {
  const isCritical = alarm.severity === "critical";
  const details = [placeText(alarm.place, 3), ago(alarm.since), alarm.acknowledgedBy && w.taken(alarm.acknowledgedBy)];
  return (
    <li>
      <a href={at.alarm(alarm.number)}>
        <Mark kind={isCritical ? "miss" : "late"} />
        <span class={isCritical ? "bad b" : "med"}>{alarmText(alarm)[0]}</span>
        <span class="dim">{details.filter(Boolean).join(" · ")}</span>
      </a>
    </li>
  );
}
