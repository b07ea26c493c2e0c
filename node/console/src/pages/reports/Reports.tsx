// What did each meter count, and which readings are there? For people and for other programs.
import { useState } from "preact/hooks";
import { asked, changed, go } from "../../browser/address";
import { COUNTERS, counterName } from "../../codes/bills";
import { now, plantZone } from "../../format/clock";
import { type Days, lastMonth, moments } from "../../format/days";
import { Choice } from "../../parts/Choice";
import { Field } from "../../parts/Field";
import { Head } from "../../parts/Head";
import { PlacePicker } from "../../parts/PlacePicker";
import { ValueInput } from "../../parts/ValueInput";
import { BillView } from "./BillView";
import { DailyReport } from "./DailyReport";
import { Flagged } from "./Flagged";
import { Presets } from "./Presets";
import { ReadRate } from "./rate/ReadRate";
import { ReadingsFile } from "./ReadingsFile";
import { w } from "./words";
import "./reports.css";

const REPORTS = ["bill", "readings", "flagged", "rate", "daily"] as const;
type What = (typeof REPORTS)[number];
const isEnergy = (counter: string): boolean => counter.endsWith("energy");
const UNITS = ["kWh", "MWh", "GJ", "Gcal"];
const GROUPS = ["household", "building", "community", "station", "region", "account", "line"] as const;

export function Reports() {
  const what = REPORTS.find((report) => report === asked<string>("what", "")) ?? "bill";
  return (
    <>
      <Head title={w.title} answer={w[`${what}Text`]}>
        <div class="report-choice">
          <Choice name="what" label={w.what} chosen={what} among={REPORTS.map((report) => [report, w[report]])} />
        </div>
      </Head>
      {/* A sent link, or the way back, fills the form anew. */}
      {(what === "bill" || what === "readings") && <Form key={`${what} ${JSON.stringify(inAddress())}`} what={what} />}
      {what === "flagged" && <Flagged />}
      {what === "rate" && <ReadRate />}
      {what === "daily" && <DailyReport />}
    </>
  );
}

interface Asked extends Days {
  selector: string;
  counter: string;
  unit: string;
  by: string;
}

const inAddress = (): Asked => ({
  first: asked("from", ""),
  last: asked("to", ""),
  selector: asked("for", ""),
  counter: asked("of", "energy"),
  unit: asked("unit", "kWh"),
  by: asked("by", ""),
});

function Form({ what }: { what: What }) {
  const given = inAddress();
  const zone = plantZone.value;
  const [form, setForm] = useState<Asked>(given.first ? given : { ...given, ...lastMonth(now(), zone) });
  const [turn, setTurn] = useState(0);
  const set = (part: Partial<Asked>) => setForm((form) => ({ ...form, ...part }));
  const make = (event: Event) => {
    event.preventDefault();
    const { first, last, selector, counter, unit, by } = form;
    const isUsual = { of: counter === "energy", unit: unit === "kWh" };
    go(changed({ from: first, to: last, for: selector || undefined, of: isUsual.of ? undefined : counter, unit: isUsual.unit ? undefined : unit, by: by || undefined }));
    setTurn(turn + 1);
  };
  const { selector, counter, by } = given;
  const unit = isEnergy(counter) ? given.unit : "";
  const span = moments(given, zone);
  return (
    <>
      <form class="row wrap report" onSubmit={make}>
        <div class="wider">
          <PlacePicker label={w.which} value={form.selector} onValue={(selector) => set({ selector })} />
        </div>
        <Fields form={form} set={set} isBill={what === "bill"} />
        {what === "bill" && <button class="btn main">{w.make}</button>}
      </form>
      <Presets set={set} />
      {what === "readings" && <ReadingsFile days={form} selector={form.selector} />}
      {what === "bill" && !span && <p class="sub below">{w.billHas}</p>}
      {what === "bill" && span && <BillView request={{ ...span, selector, counter, by, unit }} turn={turn} />}
    </>
  );
}

interface FieldsProps {
  form: Asked;
  set: (part: Partial<Asked>) => void;
  isBill: boolean;
}

function Fields({ form, set, isBill }: FieldsProps) {
  const day = (label: string, name: "first" | "last") => (
    <ValueInput label={label} kind="day" required value={form[name]} onValue={(day) => set({ [name]: day })} />
  );
  return (
    <>
      {day(w.first, "first")}
      {day(w.last, "last")}
      {isBill && (
        <Field label={w.counter}>
          <select class="in" value={form.counter} onChange={(event) => set({ counter: event.currentTarget.value })}>
            {COUNTERS.map((counter) => (
              <option key={counter} value={counter}>
                {counterName(counter)}
              </option>
            ))}
          </select>
        </Field>
      )}
      {isBill && isEnergy(form.counter) && (
        <Field label={w.unit}>
          <select class="in" value={form.unit} onChange={(event) => set({ unit: event.currentTarget.value })}>
            {UNITS.map((unit) => (
              <option key={unit}>{unit}</option>
            ))}
          </select>
        </Field>
      )}
      {isBill && (
        <Field label={w.by}>
          <select class="in" name="by" value={form.by} onChange={(event) => set({ by: event.currentTarget.value })}>
            <option value="">{w.noGroups}</option>
            {GROUPS.map((group) => (
              <option key={group} value={group}>
                {w[group]}
              </option>
            ))}
          </select>
        </Field>
      )}
    </>
  );
}
