// What a rule would have raised in the last seven days.
import { useLayoutEffect, useRef } from "preact/hooks";
import type { SetAlarmRuleReply } from "../../api/generated/admin_pb";
import { alarmText } from "../../codes/alarms";
import { lasting, when } from "../../format/time";
import { conditionText } from "./condition";
import { w } from "./words";

const ALARMS_SHOWN = 8;

/** `isNew`: the user does not mean to change a rule. */
export function Trial({ reply, isNew }: { reply: SetAlarmRuleReply; isNew: boolean }) {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => box.current?.scrollIntoView({ block: "center" }), [reply]);
  const { meters, replaces, trial } = reply;
  if (!trial) return null;
  const { alarms, alarmCount, metersJudged, metersWithValues } = trial;
  return (
    <div ref={box} class="rule-trial ask small" role="status">
      <p class="b">{w.wouldRaise(alarmCount)}</p>
      <p class={metersWithValues === 0 ? "warn" : "dim"}>
        {w.judged(meters, metersWithValues)} {metersJudged < meters && w.onlySome(metersJudged)} {metersWithValues === 0 && w.noValues}
      </p>
      <ul>
        {alarms.slice(0, ALARMS_SHOWN).map((alarm, index) => (
          <li key={index}>
            <span class="dim">
              {when(alarm.openedAt)} · {alarm.endedAt ? lasting(alarm.endedAt - alarm.openedAt) : w.stillOpen}
            </span>
            <br />
            {alarmText(alarm)[0]}
          </li>
        ))}
        {alarmCount > ALARMS_SHOWN && <li class="dim">{w.more(alarmCount - ALARMS_SHOWN)}</li>}
      </ul>
      {isNew && replaces && <p class="warn b">{w.replaces(replaces.name, conditionText(replaces))}</p>}
    </div>
  );
}
