// Changes of billing data, and the note that says what came of the last one. In a draft, an edit is followed by a new
// calculation of its meter. The edit is stored even if that fails, so such a failure must not invite to send it again.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { api, because } from "../../../api/client";
import type { BillRow } from "../../../api/generated/admin_pb";
import type { AssignMeterRequest, Edit, EditReadingsReply, MeterExplanation, Run } from "../../../api/generated/billing_pb";
import { noted } from "../../../api/session";
import { bringIntoView } from "../../../browser/failuresInView";
import { remarkText } from "../../../codes/bills";
import { ACTS } from "../../../codes/generated/catalogue";
import { capital } from "../../../codes/problems";
import { say } from "../../../codes/say";
import { type Entered, saveValues } from "../../../parts/registerValues";
import { term } from "../../../codes/terms";
import { w } from "./words";

export type Settlement = "accept" | "amount" | "failed";

export interface Changes {
  isDraft: boolean;
  /** Rises with each change: whatever shows the data asks again. */
  count: number;
  note: ComponentChildren;
  settle(row: BillRow, how: { action: Settlement; amount?: string; unit?: string; refuseFarOff?: boolean }, reason: string): Promise<void>;
  edit(meter: MeterExplanation, entered: Entered, reason: string): Promise<void>;
  /** After an edit that a dialog has sent itself. */
  edited(meter: MeterExplanation | undefined, reply: EditReadingsReply): Promise<void>;
  assign(request: Omit<AssignMeterRequest, "$typeName" | "alsoFromToday">, reason: string): Promise<void>;
  withdraw(edit: Edit, reason: string, meter?: MeterExplanation): Promise<void>;
  recalculate(meter: MeterExplanation): Promise<void>;
}

export function editText({ what, kind }: Edit): string {
  if (!what) return kind;
  // English has no term for a counter but its name, such as allocator_units.
  const counter = term(what.parameters.counter ?? "").replaceAll("_", " ");
  return say(ACTS, { code: what.code, parameters: { ...what.parameters, counter } }) ?? what.text;
}

interface Outcome {
  count: number;
  done: string;
  warnings: string[];
}

export function useChanges(run?: Run, onChange?: () => void): Changes {
  const [outcome, setOutcome] = useState<Outcome>({ count: 0, done: "", warnings: [] });
  const tell = (done: string, warnings: string[] = []) => {
    setOutcome(({ count }) => ({ count: count + 1, done, warnings }));
    onChange?.();
  };
  /** Gives what the user has to know if the run does not follow the edit. */
  const follow = async (meter?: MeterExplanation): Promise<string[]> => {
    if (run?.state === "issued") return [w.staysIssued];
    if (!run || !meter) return [];
    const request = { run: run.id, meterId: meter.meterId, counter: meter.counter, part: meter.rows[0]?.row?.part, action: "recalculate" };
    return api.billing.settleRow(request).then(
      () => [],
      (error: unknown) => [w.notRecalculated(noted(error).text)],
    );
  };
  const edited: Changes["edited"] = async (meter, { edit, warnings }) =>
    tell(w.saved(editText(edit!)), [...warnings.map((warning) => capital(remarkText(warning))), ...(await follow(meter))]);
  return {
    isDraft: run?.state === "draft",
    count: outcome.count,
    note: outcome.count > 0 && <Note key={outcome.count} {...outcome} />,
    async settle({ meterId, meter, counter, part }, how, reason) {
      await api.billing.settleRow({ run: run?.id, meterId, counter, part, ...how }, because(reason));
      tell(w.settled(meter));
    },
    async edit(meter, entered, reason) {
      await edited(meter, await saveValues({ meter: `#${meter.meterId}`, counter: meter.counter, ...entered }, reason));
    },
    edited,
    async assign(request, reason) {
      tell(w.saved(editText(await api.billing.assignMeter(request, because(reason)))));
    },
    async withdraw(edit, reason, meter) {
      await api.billing.withdrawEdit({ id: edit.id }, because(reason));
      tell(w.withdrawn(editText(edit)), await follow(meter));
    },
    async recalculate(meter) {
      const warnings = await follow(meter);
      tell(warnings.length > 0 ? "" : w.recalculated(meter.meter), warnings);
    },
  };
}

function Note({ done, warnings }: Outcome) {
  const box = useRef<HTMLDivElement>(null);
  // The button that led to it may be far below.
  useLayoutEffect(() => bringIntoView(box.current!), []);
  return (
    <div class={`note billing-note ${warnings.length > 0 ? "late" : "fill"}`} role="status" ref={box}>
      <p>{done}</p>
      {warnings.map((warning) => (
        <p key={warning} class="b">
          {warning}
        </p>
      ))}
    </div>
  );
}
