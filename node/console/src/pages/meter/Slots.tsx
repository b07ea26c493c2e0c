// What became of each slot, day by day. What is wrong stands taller.
import { useMemo } from "preact/hooks";
import type { Reading, UpcomingSlot } from "../../api/generated/admin_pb";
import { status } from "../../api/status";
import { now, plantZone } from "../../format/clock";
import { dayBegins, dayNumber } from "../../format/zoned";
import { Drawing, Paths } from "../../parts/Drawing";
import { Say } from "../../parts/Mark";
import { edge, outcomes } from "../../parts/strips";
import { dayName } from "../../parts/dayName";
import { type SlotDay, byDay, slots } from "./slotDays";
import { w } from "./words";

const DAYS = 7;

/** The first moment of the first day that is shown. */
export const weekBegins = (): number => dayBegins(dayNumber(now(), plantZone.value) - DAYS + 1, plantZone.value);

interface Props {
  due: readonly UpcomingSlot[];
  readings: readonly Reading[];
}

export function Slots({ due, readings }: Props) {
  const zone = plantZone.value;
  const today = dayNumber(now(), zone);
  const horizon = status.value?.ledger?.horizon ?? 0;
  const days = useMemo(() => {
    const begins = Array.from({ length: DAYS }, (_, ago) => dayBegins(today - ago, zone));
    return byDay(slots(due, readings, horizon, now()), begins);
  }, [due, readings, horizon, today, zone]);
  return (
    <div class="sec">
      <div class="between">
        <h2 class="h2">{w.slots}</h2>
        <div class="legend">
          <Say kind="ok">{w.onTime}</Say>
          <Say kind="late">{w.late}</Say>
          <Say kind="fill">{w.filled}</Say>
          <Say kind="miss">{w.missed}</Say>
        </div>
      </div>
      {days.map((day) => (
        <Day key={day.begins} day={day} />
      ))}
      <div class="slot-day">
        <span />
        <Drawing height={16}>{(width) => <Hours width={width} />}</Drawing>
      </div>
    </div>
  );
}

function Day({ day }: { day: SlotDay }) {
  return (
    <div class="slot-day">
      <span class="small dim nowrap">{dayName(day.begins)}</span>
      <Drawing height={18}>{(width) => <Paths of={outcomes(width, 18, day.columns)} />}</Drawing>
      <span class={`small num nowrap ${day.read < day.over ? "" : "faint"}`}>
        {day.over > 0 ? `${day.read} / ${day.over}` : "–"}
      </span>
    </div>
  );
}

function Hours({ width }: { width: number }) {
  const step = width < 400 ? 6 : 3;
  const anchor = (hour: number) => (hour === 0 ? "start" : hour === 24 ? "end" : "middle");
  return (
    <>
      {Array.from({ length: 24 / step + 1 }, (_, index) => index * step).map((hour) => (
        <text key={hour} x={edge(width, hour, 24)} y={12} text-anchor={anchor(hour)}>
          {String(hour).padStart(2, "0")}
        </text>
      ))}
    </>
  );
}
