// Says where something is, above its heading: <Placed around={placesAround(meter.labels)}><Head .. /></Placed>
import "./placed.css";
import type { ComponentChildren } from "preact";
import { at } from "../browser/places";
import { words } from "../language/words";
import { type Step, placeName } from "./placeNames";

const w = words({
  place: ["Location", "位置"],
});

export function Placed({ around, children }: { around: readonly Step[]; children: ComponentChildren }) {
  return (
    <div class="placed">
      {around.length > 0 && (
        <nav class="crumbs" aria-label={w.place}>
          {around.map(({ label, value, selector }) => (
            <a key={label} href={at.plant(selector)}>
              {placeName(label, value)}
            </a>
          ))}
        </nav>
      )}
      {children}
    </div>
  );
}
