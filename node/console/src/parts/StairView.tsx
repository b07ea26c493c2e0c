// One stair of a house: its floors from above, and its name below them.
import type { ComponentChildren } from "preact";
import { Fragment } from "preact";
import { words } from "../language/words";
import type { Flat, Stair } from "./front";
import { placeName } from "./placeNames";

const w = words({
  noUnit: ["Flats", "住户", "Wohnungen"],
});

interface Props<T> {
  stair: Stair<T>;
  /** Behind its name. */
  note?: ComponentChildren;
  children: (flat: Flat<T>) => ComponentChildren;
}

export function StairView<T>({ stair: { unit, floors }, note, children }: Props<T>) {
  return (
    <div class="stair" style={{ "--flats": floors[0]?.flats.length ?? 1 }}>
      {floors.map(({ floor, flats }) => (
        <Fragment key={floor}>
          <span class="f">{floor}</span>
          {flats.map((flat, index) => (flat ? children(flat) : <span key={index} />))}
        </Fragment>
      ))}
      <span class="foot">
        {unit ? placeName("unit", unit) : w.noUnit} {note}
      </span>
    </div>
  );
}
