// The first fields of a report's form: which meters, and which days.
import type { Bound } from "../../parts/Field";
import { PlacePicker } from "../../parts/PlacePicker";
import { ValueInput } from "../../parts/ValueInput";
import { w } from "./words";

export function PlaceAndDays({ field }: { field: (name: "selector" | "first" | "last") => Bound }) {
  return (
    <>
      <div class="wider">
        <PlacePicker label={w.which} {...field("selector")} />
      </div>
      <ValueInput label={w.first} kind="day" required min="1970-01-02" {...field("first")} />
      <ValueInput label={w.last} kind="day" required {...field("last")} />
    </>
  );
}
