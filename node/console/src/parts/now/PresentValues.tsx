// Power, flow and temperatures in large type, each with the number of its meters and the age of their readings.
import type { PlaceNow, PresentValue } from "../../api/generated/heat_pb";
import { now } from "../../format/clock";
import { lasting } from "../../format/time";
import { POWER, QUANTITIES, type Quantity, whyAbsent, written } from "./quantities";
import { w } from "./words";

export function PresentValues({ of: place }: { of: PlaceNow }) {
  return (
    <dl class="now-values">
      {QUANTITIES.map((quantity) => (
        <Cell key={quantity.key} quantity={quantity} place={place} />
      ))}
    </dl>
  );
}

function ageText({ meters, oldestAt }: PresentValue): string {
  const age = lasting(Math.max(1_000, now() - oldestAt));
  return meters > 1 ? w.oldest(age) : w.age(age);
}

function Cell({ quantity, place }: { quantity: Quantity; place: PlaceNow }) {
  const value = quantity.of(place);
  const { text, unit } = written(quantity, place);
  const stale = quantity === POWER ? place.staleMeters : 0;
  return (
    <div class={`of-${quantity.key}`}>
      <dt>{w[quantity.key]}</dt>
      <dd class="value">
        {text}
        {value && <span class="u">{unit}</span>}
      </dd>
      {value && <dd class={stale ? "short" : "dim"}>{stale ? w.someMeters(value.meters, value.meters + stale) : w.meters(value.meters)}</dd>}
      <dd class="dim">{value ? ageText(value) : whyAbsent(place)}</dd>
    </div>
  );
}
