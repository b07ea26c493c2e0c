// The dialogs that calculate a run, and show how far that is.
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { api, because } from "../../api/client";
import type { DraftProgress, DraftRunRequest } from "../../api/generated/billing_pb";
import { go } from "../../browser/address";
import { at } from "../../browser/places";
import { monthText } from "../../format/calendar";
import { now, plantZone } from "../../format/clock";
import { dayAfter, dayBefore, dayOf, lastMonth, monthDays, pastMonths } from "../../format/days";
import { Ask } from "../../parts/Ask";
import { Select, useForm } from "../../parts/Field";
import { PlacePicker } from "../../parts/PlacePicker";
import { ValueInput } from "../../parts/ValueInput";
import { w } from "./words";

const MONTHS = 24;
const YEARS_BACK = [1, 2];

interface Props {
  title: string;
  sub?: string;
  act: string;
  request: Partial<Omit<DraftRunRequest, "$typeName">>;
  onClose: () => void;
  children?: ComponentChildren;
}

/** Leads to the run when it is calculated. If the dialog is closed before, the calculation goes on. */
export function Drafting({ request, children, ...ask }: Props) {
  const [progress, setProgress] = useState<Pick<DraftProgress, "phase" | "done" | "total">>();
  const isOpen = useRef(true);
  useEffect(() => {
    return () => {
      isOpen.current = false;
    };
  }, []);
  const draft = async (reason: string) => {
    setProgress({ phase: "", done: 0, total: 0 });
    try {
      let id: number | undefined;
      for await (const step of api.billing.draftRun(request, because(reason))) {
        setProgress(step);
        id = step.run?.id;
      }
      if (!id) throw new Error(w.cut);
      if (isOpen.current && id !== request.run) go(at.run(id));
    } finally {
      setProgress(undefined);
    }
  };
  const { phase, done = 0, total = 0 } = progress ?? {};
  return (
    <Ask {...ask} leave={progress ? w.close : w.cancel} onAct={draft}>
      {children}
      {progress && (
        <div class="ask" role="status">
          <p class="small dim">{total === 0 ? w.starting : phase === "buildings" ? w.doneBuildings(done, total) : w.doneMeters(done, total)}</p>
          <progress class="billing-progress" aria-label={w.progress} max={total || 1} value={total ? done : undefined} />
        </div>
      )}
    </Ask>
  );
}

export function NewRun({ onClose }: { onClose: () => void }) {
  const zone = plantZone.value;
  const [form, field, set] = useForm({ ...lastMonth(now(), zone), selector: "" });
  const years = YEARS_BACK.map((back) => Number(dayOf(now(), zone).slice(0, 4)) - back);
  const periods = [
    ...pastMonths(now(), zone, MONTHS).map((month) => ({ value: month, text: monthText(month), ...monthDays(month) })),
    ...years.map((year) => ({ value: String(year), text: w.year(year), first: `${year}-01-01`, last: `${year}-12-31` })),
  ];
  const month = periods.find(({ first, last }) => first === form.first && last === form.last)?.value ?? "";
  const choose = (chosen: string) => {
    const { first = "", last = "" } = periods.find(({ value }) => value === chosen) ?? {};
    set({ first, last });
  };
  const yesterday = dayBefore(dayOf(now(), zone));
  const request = { from: form.first, to: dayAfter(form.last), selector: form.selector.trim() };
  return (
    <Drafting title={w.draftTitle} act={w.draft} request={request} onClose={onClose}>
      <Select
        label={w.month}
        class="ask"
        name="month"
        value={month}
        among={[...periods.map(({ value, text }) => [value, text] as const), ["", w.otherPeriod]]}
        onValue={choose}
      />
      <div class="fields ask">
        <ValueInput label={w.first} kind="day" required max={yesterday} {...field("first")} />
        <ValueInput label={w.last} kind="day" required min={form.first} max={yesterday} {...field("last")} />
      </div>
      <PlacePicker label={w.meters} class="ask" {...field("selector")} />
    </Drafting>
  );
}
