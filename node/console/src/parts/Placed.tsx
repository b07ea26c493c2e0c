// Says where something is, above its heading: <Placed around={placesAround(meter.labels)}><Head .. /></Placed>
import "./placed.css";
import type { ComponentChildren } from "preact";
import { at } from "../browser/places";
import { words } from "../language/words";
import { type Step, placeName } from "./placeNames";

const w = words({
  place: ["Location", "位置", "Ort"],
});

interface Props {
  around: readonly Step[];
  /** Where a place leads; otherwise to its meters. */
  to?: (selector: string) => string;
  children: ComponentChildren;
}

export function Placed({ around, to = at.plant, children }: Props) {
  return (
    <div class="placed">
      {around.length > 0 && (
        <nav class="crumbs" aria-label={w.place}>
          {around.map(({ label, value, selector }) => (
            <a key={label} href={to(selector)}>
              {placeName(label, value)}
            </a>
          ))}
        </nav>
      )}
      {children}
    </div>
  );
}
