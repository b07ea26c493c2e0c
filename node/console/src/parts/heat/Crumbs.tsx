// The way back from a place to the whole plant.
import type { ComponentChildren } from "preact";
import { changed } from "../../browser/address";
import { words } from "../../language/words";
import { Placed } from "../Placed";
import type { Step } from "../placeNames";

const w = words({
  whole: ["Whole plant", "整个热网", "Ganze Anlage"],
});

export const wholePlant = (): string => w.whole;

export function Crumbs({ around, children }: { around?: readonly Step[]; children: ComponentChildren }) {
  const steps = around ? [{ label: "", value: w.whole, selector: "" }, ...around] : [];
  return (
    <Placed around={steps} to={(place) => changed({ place: place || undefined, meter: undefined, offset: undefined })}>
      {children}
    </Placed>
  );
}
