// What is wrong at a place, in words and marks.
import type { PlaceNow } from "../../api/generated/heat_pb";
import { amount } from "../heat/figures";
import { type Kind, Say } from "../Mark";
import { w } from "./words";

const STATES: Readonly<Record<string, [Kind, () => string]>> = {
  critical: ["miss", () => w.critical],
  stale: ["some", () => w.stale],
  warning: ["late", () => w.warning],
  ok: ["sure", () => w.ok],
};

export function StateName({ state }: { state: string }) {
  const known = STATES[state];
  if (!known) return null;
  const [kind, name] = known;
  return (
    <b class={`now-state is-${state}`}>
      <Say kind={kind}>{name()}</Say>
    </b>
  );
}

/** `isComplete` adds what is in order, and what a stale main meter means. */
export function Remarks({ of: place, isComplete = false }: { of: PlaceNow; isComplete?: boolean }) {
  const { openAlarms, criticalAlarms, coldHomes, closedValves, staleMeters, staleMainMeters, roomCelsius } = place;
  const all: [number | boolean, Kind, string][] = [
    [openAlarms, criticalAlarms ? "miss" : "late", criticalAlarms ? w.alarmsWithCritical(openAlarms, criticalAlarms) : w.alarms(openAlarms)],
    [coldHomes, "late", w.coldHomes(coldHomes)],
    [closedValves, "fill", w.closedValves(closedValves)],
    [staleMeters, "some", w.staleMeters(staleMeters)],
    [staleMainMeters, "some", isComplete ? w.staleMainsExplained(staleMainMeters) : w.staleMains(staleMainMeters)],
    [Boolean(roomCelsius) && (isComplete || place.label === "household"), "open", w.rooms(amount(roomCelsius?.value ?? 0, "°C"))],
  ];
  const remarks = all.filter(([count]) => count);
  if (remarks.length === 0) return null;
  return (
    <ul class="now-remarks">
      {remarks.map(([, kind, text]) => (
        <li key={text}>
          <Say kind={kind}>{text}</Say>
        </li>
      ))}
    </ul>
  );
}
