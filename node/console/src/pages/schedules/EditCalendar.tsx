import { useState } from "preact/hooks";
import { api } from "../../api/client";
import type { Calendar } from "../../api/generated/admin_pb";
import { useIfMatch } from "../../api/ifMatch";
import { plantZone } from "../../format/clock";
import { Ask } from "../../parts/Ask";
import { ValueInput } from "../../parts/ValueInput";
import { Effect } from "./Effect";
import { type Days, calendarOf, filled } from "./season";
import { w } from "./words";

interface Props {
  calendar: Calendar;
  onClose: () => void;
  onSaved: () => void;
}

export function EditCalendar({ calendar: known, onClose, onSaved }: Props) {
  const [form, change] = useState(() => filled(known));
  const unchanged = useIfMatch(known.etag);
  const calendar = calendarOf(form);
  const isWhole = form.others.every(([first, last]) => first && last);
  const save = async (reason: string) => {
    await api.plant.setCalendar({ calendar }, unchanged(reason));
    plantZone.value = calendar.zone;
    onSaved();
  };
  const yearly = (label: string, value: string, onValue: (value: string) => void) => <ValueInput label={label} kind="yearly" value={value} onValue={onValue} />;
  const day = (label: string, value: string, onValue: (value: string) => void) => <ValueInput label={label} kind="day" required value={value} onValue={onValue} />;
  const setOther = (index: number, days: Days) => change({ ...form, others: form.others.with(index, days) });
  return (
    <Ask title={w.calendarTitle} sub={w.calendarText} leave={w.leave} act={w.save} onAct={save} onClose={onClose}>
      <label class="field ask">
        <span>{w.zone}</span>
        <input
          class="in"
          list="zones"
          required
          value={form.zone}
          onInput={(event) => change({ ...form, zone: event.currentTarget.value })}
        />
        <datalist id="zones">
          {Intl.supportedValuesOf("timeZone").map((zone) => (
            <option key={zone} value={zone} />
          ))}
        </datalist>
      </label>
      <fieldset class="schedule-season ask">
        <legend class="h2">{w.season}</legend>
        <p class="small dim">{w.seasonHint}</p>
        <div class="fields">
          {yearly(w.first, form.yearly[0], (first) => change({ ...form, yearly: [first, form.yearly[1]] }))}
          {yearly(w.last, form.yearly[1], (last) => change({ ...form, yearly: [form.yearly[0], last] }))}
        </div>
      </fieldset>
      <fieldset class="schedule-season ask">
        <legend class="h2">{w.others}</legend>
        {form.others.map(([first, last], index) => (
          <div class="schedule-year" key={index}>
            {day(w.from, first, (first) => setOther(index, [first, last]))}
            {day(w.to, last, (last) => setOther(index, [first, last]))}
            <button
              type="button"
              class="btn bare"
              onClick={() => change({ ...form, others: form.others.filter((_, other) => other !== index) })}
            >
              {w.dropYear}
            </button>
          </div>
        ))}
        <button type="button" class="btn" onClick={() => change({ ...form, others: [...form.others, ["", ""]] })}>
          {w.addYear}
        </button>
      </fieldset>
      <Effect
        about={calendar}
        tried={isWhole ? (options) => api.plant.setCalendar({ calendar, dryRun: true }, options) : undefined}
      />
    </Ask>
  );
}
