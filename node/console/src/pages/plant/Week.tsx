// How many readings came on each of the last days, as the database accounts for them.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { now, plantZone } from "../../format/clock";
import { number, percentText } from "../../format/number";
import { longDay } from "../../format/time";
import { dayNumber } from "../../format/zoned";
import { CountedAt } from "../../parts/CountedAt";
import { type Day, lastDays } from "./calls";
import { w } from "./words";

/** For many meters the database needs seconds: it is asked once, and only if somebody wants it. */
export function Week({ selector }: { selector: string }) {
  const [isWanted, want] = useState(false);
  if (isWanted) return <Days selector={selector} />;
  return (
    <button class="btn ask" onClick={() => want(true)}>
      {w.countWeek}
    </button>
  );
}

function Days({ selector }: { selector: string }) {
  const days = useAnswer((options) => lastDays(selector, options), [selector]);
  if (!days.value?.days.length) {
    const text = days.failure?.text ?? (days.value ? w.noneDue : w.counting);
    return <p class="sec dim" role="status">{text}</p>;
  }
  return (
    <div class="sec">
      <h2 class="h2">{w.week}</h2>
      <div class="scroll">
        <table class="tbl">
          <thead>
            <tr>
              <th>{w.day}</th>
              <th class="num wide">{w.due}</th>
              <th class="num wide">{w.inTime}</th>
              <th class="num wide">{w.late}</th>
              <th class="num wide">{w.filled}</th>
              <th class="num">{w.missing}</th>
              <th class="num">{w.share}</th>
            </tr>
          </thead>
          <tbody>
            {days.value.days.map((day) => (
              <Row key={day.begins} day={day} />
            ))}
          </tbody>
        </table>
      </div>
      <CountedAt at={days.value.countedAt} />
    </div>
  );
}

function Row({ day: { begins, slots } }: { day: Day }) {
  const isToday = dayNumber(begins, plantZone.value) === dayNumber(now(), plantZone.value);
  const quiet = (value: number) => `num wide ${value ? "" : "faint"}`;
  return (
    <tr>
      <td>{isToday ? w.soFar(longDay(begins)) : longDay(begins)}</td>
      <td class="num wide">{number(slots.closed)}</td>
      <td class={quiet(slots.onTime)}>{number(slots.onTime)}</td>
      <td class={quiet(slots.late)}>{number(slots.late)}</td>
      <td class={quiet(slots.backfilled)}>{number(slots.backfilled)}</td>
      <td class={`num ${slots.missed ? "bad b" : "faint"}`}>{number(slots.missed)}</td>
      <td class="num nowrap">{percentText(slots.successPercent)}</td>
    </tr>
  );
}
