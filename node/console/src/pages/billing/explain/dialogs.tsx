// The dialogs that settle a row and edit readings. Each needs a reason.
import type { BillRow } from "../../../api/generated/admin_pb";
import type { BillReading, MeterExplanation } from "../../../api/generated/billing_pb";
import { reasonsText, unitName } from "../../../codes/bills";
import { capital } from "../../../codes/problems";
import { momentText } from "../../../format/calendar";
import { plantZone } from "../../../format/clock";
import { period } from "../../../format/days";
import { decimal } from "../../../format/number";
import { when } from "../../../format/time";
import { momentOf } from "../../../format/zoned";
import { Ask } from "../../../parts/Ask";
import { Input, Select, useForm } from "../../../parts/Field";
import { ValueInput } from "../../../parts/ValueInput";
import { w as billing } from "../words";
import type { Changes, Settlement } from "./changes";
import { w } from "./words";

const UNITS: Readonly<Record<string, readonly string[]>> = { volume: ["m3", "L"], allocator_units: ["units"], open_time: ["h"] };

const unitsOf = (counter: string): [string, string][] => (UNITS[counter] ?? ["kWh", "MWh", "GJ", "MJ", "Gcal", "Wh"]).map((unit) => [unit, unitName(unit)]);

interface Common {
  changes: Changes;
  onClose: () => void;
}

export function SettleRow({ row, action, changes, onClose }: Common & { row: BillRow; action: Settlement }) {
  const [{ amount, unit }, field] = useForm({ amount: "", unit: row.unit });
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
      onAct={(reason) => changes.settle(row, action === "amount" ? { action, amount: amount.trim(), unit } : { action }, reason)}
      onClose={onClose}
    >
      {action === "amount" && (
        <div class="fields ask">
          <ValueInput label={w.used} kind="decimal" required {...field("amount")} />
          <Select label={w.unit} among={unitsOf(row.counter)} {...field("unit")} />
        </div>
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
  const zone = plantZone.value;
  const save = async (reason: string) => {
    const at = reading?.at ?? momentOf(form.time, zone);
    if (at === undefined) throw new Error(w.noSuchTime(momentText(form.time), zone));
    const { value, firstValue, unit, serial, until } = form;
    await changes.edit(meter, { kind, at, until: Number(until), value: value.trim(), firstValue: firstValue.trim(), unit, serial }, reason);
  };
  const text = ({ at, valueInUnit }: BillReading) => `${when(at)} · ${decimal(valueInUnit)} ${unitName(meter.unit)}`;
  const later = meter.curve.filter(({ at }) => reading && at > reading.at).map((next): [string, string] => [String(next.at), text(next)]);
  return (
    <Ask
      title={w[`${kind}Title`]}
      sub={w.editText}
      facts={[[w.meter, meter.meter], reading && [w.value, text(reading)]]}
      leave={billing.cancel}
      act={kind === "void" ? w.voidAct : w.save}
      needsReason
      onAct={save}
      onClose={onClose}
    >
      {!reading && <ValueInput label={w.timeIn(zone)} class="ask" kind="moment" required {...field("time")} />}
      {kind === "void" ? (
        <Select label={w.until} class="ask" among={[["", w.onlyThis], ...later]} {...field("until")} />
      ) : (
        <div class="fields ask">
          <ValueInput label={{ reading: w.value, correction: w.rightValue, exchange: w.finalValue }[kind]} kind="decimal" required {...field("value")} />
          {kind === "exchange" && <ValueInput label={w.firstValue} kind="decimal" required {...field("firstValue")} />}
          <Select label={w.unit} among={unitsOf(meter.counter)} {...field("unit")} />
          {kind === "exchange" && <Input label={w.serial} {...field("serial")} />}
        </div>
      )}
    </Ask>
  );
}
