// Says where a meter was in the past, so that its heat of those days goes to that home.
import { useState } from "preact/hooks";
import { now, plantZone } from "../../../format/clock";
import { dayAfter, dayBefore, dayOf } from "../../../format/days";
import { Ask } from "../../../parts/Ask";
import { useForm } from "../../../parts/Field";
import { MeterInput } from "../../../parts/MeterInput";
import { PathPicker, trimmed } from "../../../parts/PlacePicker";
import { LEVELS } from "../../../parts/placeNames";
import { ValueInput } from "../../../parts/ValueInput";
import { w as setup } from "../setup/words";
import { w as billing } from "../words";
import type { Changes } from "./changes";
import { w } from "./words";

export function AssignMeter({ changes, onClose }: { changes: Changes; onClose: () => void }) {
  const [form, field] = useForm({ meter: "", from: "", last: "" });
  const [place, setPlace] = useState({});
  const yesterday = dayBefore(dayOf(now(), plantZone.value));
  const save = async (reason: string) => {
    const path = trimmed(place);
    if (Object.keys(path).length === 0) throw new Error(setup.pickPlace);
    // A level that is not sent would stay as the meter has it today.
    const labels = Object.fromEntries(LEVELS.map((level) => [level, path[level] ?? ""]));
    await changes.assign({ meter: form.meter.trim(), from: form.from, to: dayAfter(form.last), labels }, reason);
  };
  return (
    <Ask title={w.assignTitle} sub={w.assignText} leave={billing.cancel} act={w.save} needsReason onAct={save} onClose={onClose}>
      <MeterInput label={w.meter} class="ask" {...field("meter")} />
      <div class="fields ask">
        <ValueInput label={billing.first} hint={setup.fromStart} kind="day" max={yesterday} {...field("from")} />
        <ValueInput label={billing.last} hint={w.untilYesterday} kind="day" min={form.from} max={yesterday} {...field("last")} />
      </div>
      <PathPicker label={w.wasAt} class="ask" value={place} onValue={setPlace} />
    </Ask>
  );
}
