// The dialogs that settle a row and edit readings. Each needs a reason.
import type { BillRow } from "../../../api/generated/admin_pb";
import type { BillReading, MeterExplanation } from "../../../api/generated/billing_pb";
import { reasonsText, unitName, unitsOf } from "../../../codes/bills";
import { capital } from "../../../codes/problems";
import { plantZone } from "../../../format/clock";
import { period } from "../../../format/days";
import { decimal, decimalMark } from "../../../format/number";
import { when } from "../../../format/time";
import { Ask } from "../../../parts/Ask";
import { EnterReading, readingWords, typedMoment } from "../../../parts/EnterReading";
import { Input, Select, useForm } from "../../../parts/Field";
import { despiteDoubts } from "../../../parts/registerValues";
import { ValueInput } from "../../../parts/ValueInput";
import { w as billing } from "../words";
import type { Changes, Settlement } from "./changes";
import { w } from "./words";

interface Common {
  changes: Changes;
  onClose: () => void;
}

/** Without marks between thousands and zeros at the end: `1250` and `1.25` cannot be taken for each other. */
const ungrouped = (amount: string): string =>
  amount
    .replace(/(\.\d*?)0+$/, "$1")
    .replace(/\.$/, "")
    .replace(".", decimalMark());

export function SettleRow({ row, action, changes, onClose }: Common & { row: BillRow; action: Settlement }) {
  const [{ amount, unit }, field] = useForm({ amount: "", unit: row.unit });
  const settle = (refuseFarOff: boolean) => (reason: string) =>
    changes.settle(row, action === "amount" ? { action, amount, unit, refuseFarOff } : { action }, reason);
  const read = `${ungrouped(amount)}\u00a0${unitName(unit)}`;
  return (
    <Ask
      title={w[`${action}Title`]}
      sub={capital(reasonsText(row.remarks))}
      facts={[
        [w.meter, row.meter],
        [billing.period, period(row)],
        [w.calculated, `${decimal(row.usedInUnit)} ${unitName(row.unit)}`],
      ]}
      leave={billing.cancel}
      act={w[`${action}Act`]}
      needsReason
      onAct={settle(true)}
      anyway={[{ after: "amount-far-off", consent: () => w.isRight(read), act: w.amountAct, onAct: settle(false) }]}
      onClose={onClose}
    >
      {action === "amount" && (
        <>
          <div class="fields ask">
            <ValueInput label={w.used} kind="decimal" required {...field("amount")} />
            <Select label={w.unit} among={unitsOf(row.counter)} {...field("unit")} />
          </div>
          <p class="billing-read b" role="status">
            {amount && w.toBill(read)}
          </p>
        </>
      )}
    </Ask>
  );
}

export interface Editing {
  kind: "reading" | "exchange" | "correction" | "void";
  /** The one that is corrected, or the first one that is voided. */
  reading?: BillReading;
}

export function EditReadings({ meter, editing: { kind, reading }, changes, onClose }: Common & { meter: MeterExplanation; editing: Editing }) {
  const [form, field] = useForm({ time: "", value: "", firstValue: "", unit: meter.unit, serial: "", until: "" });
  if (kind === "reading") {
    const { meterId, counter, unit } = meter;
    return <EnterReading meter={meter.meter} {...{ meterId, counter, unit, onClose }} onSaved={(reply) => changes.edited(meter, reply)} />;
  }
  const save = (onlyIfPlausible: boolean) => async (reason: string) => {
    const at = reading?.at ?? typedMoment(form.time);
    const { value, firstValue, unit, serial, until } = form;
    await changes.edit(meter, { kind, at, until: Number(until), value: value.trim(), firstValue: firstValue.trim(), unit, serial, onlyIfPlausible }, reason);
  };
  const text = ({ at, valueInUnit }: BillReading) => `${when(at)} · ${decimal(valueInUnit)} ${unitName(meter.unit)}`;
  const later = meter.curve.filter(({ at }) => reading && at > reading.at).map((next): [string, string] => [String(next.at), text(next)]);
  return (
    <Ask
      title={w[`${kind}Title`]}
      sub={readingWords.text}
      facts={[[w.meter, meter.meter], reading && [w.value, text(reading)]]}
      leave={billing.cancel}
      act={kind === "void" ? w.voidAct : w.save}
      needsReason
      onAct={save(true)}
      anyway={[despiteDoubts(save(false))]}
      onClose={onClose}
    >
      {!reading && <ValueInput label={readingWords.timeIn(plantZone.value)} class="ask" kind="moment" required {...field("time")} />}
      {kind === "void" ? (
        <Select label={w.until} class="ask" among={[["", w.onlyThis], ...later]} {...field("until")} />
      ) : (
        <div class="fields ask">
          <ValueInput label={{ correction: w.rightValue, exchange: w.finalValue }[kind]} kind="decimal" required {...field("value")} />
          {kind === "exchange" && <ValueInput label={w.firstValue} kind="decimal" required {...field("firstValue")} />}
          <Select label={w.unit} among={unitsOf(meter.counter)} {...field("unit")} />
          {kind === "exchange" && <Input label={w.serial} {...field("serial")} />}
        </div>
      )}
    </Ask>
  );
}
