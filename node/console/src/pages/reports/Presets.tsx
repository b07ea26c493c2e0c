// Fills a report's form with a usual period.
import { now, plantZone } from "../../format/clock";
import { type Days, lastMonth, thisMonth } from "../../format/days";
import { w } from "./words";

export function Presets({ set }: { set: (days: Days) => void }) {
  const zone = plantZone.value;
  const present = thisMonth(now(), zone);
  return (
    <p class="row wrap small presets">
      <button type="button" class="btn bare" onClick={() => set(lastMonth(now(), zone))}>
        {w.lastMonth}
      </button>
      {present && (
        <button type="button" class="btn bare" onClick={() => set(present)}>
          {w.thisMonth}
        </button>
      )}
    </p>
  );
}
