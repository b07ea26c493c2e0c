import { useState } from "preact/hooks";
import { api } from "../../../api/client";
import type { Cost } from "../../../api/generated/billing_pb";
import { useIfMatch } from "../../../api/ifMatch";
import { partName, sharedByName } from "../../../codes/bills";
import { COST_KINDS } from "../../../codes/generated/words";
import { dayAfter, dayBefore } from "../../../format/days";
import { words } from "../../../language/words";
import { Ask } from "../../../parts/Ask";
import { Input, Select, useForm } from "../../../parts/Field";
import { pathText } from "../../../parts/placeNames";
import { PathPicker, trimmed } from "../../../parts/PlacePicker";
import { ValueInput } from "../../../parts/ValueInput";
import { w as billing } from "../words";
import { costKindName, previewName, w } from "./words";

const PARTS = ["joint", "heating", "hot-water"];
const KEYS = ["", "home", "device"];

const UNITS = ["", "l", "kg", "t", "m3", "kWh", "MWh"];

const details = words({
  title: ["Fuel, CO2 and labour", "燃料、CO2 与人工费", "Brennstoff, CO2 und Lohn"],
  quantity: ["Quantity of fuel", "燃料数量", "Brennstoffmenge"],
  unit: ["Unit", "单位", "Einheit"],
  kwhPerUnit: ["kWh per unit, if not the usual", "单位热值 kWh（非常规时填写）", "kWh je Einheit, falls abweichend"],
  co2Kg: ["CO2 (kg)", "CO2（kg）", "CO2 (kg)"],
  co2Cost: ["CO2 costs in the amount", "金额中的 CO2 费用", "Enthaltene CO2-Kosten"],
  labour: ["Labour in the amount", "金额中的人工费", "Enthaltener Lohn"],
  taxes: ["Taxes and levies in the amount", "金额中的税费", "Enthaltene Steuern und Abgaben"],
});

interface Props {
  /** undefined: a cost is added. */
  known?: Cost;
  /** The one that was saved before: a new one begins with its building, days and currency. */
  last?: Cost;
  onSaved: (cost: Cost) => void;
  onClose: () => void;
}

export function SetCost({ known, last, onSaved, onClose }: Props) {
  const { name = "", part = "joint", kind = "", amount = "", sharedBy = "" } = known ?? {};
  const { from = "", to = "", currency = "" } = known ?? last ?? {};
  const [form, field] = useForm({ name, from, last: dayBefore(to), part, kind, amount, currency, sharedBy });
  const { quantity = "", unit = "", kwhPerUnit = "", co2Kg = "", co2Cost = "", labour = "", taxes = "" } = known ?? {};
  const [stated, detail] = useForm({ quantity, unit, kwhPerUnit, co2Kg, co2Cost, labour, taxes });
  const isStock = form.kind === "stock";
  const [picked, pick] = useState<Cost["place"]>(last?.place ?? {});
  const unchanged = useIfMatch(known?.etag);
  const save = async (reason: string) => {
    const place: Cost["place"] = known?.place ?? trimmed(picked);
    if (!place.building) throw new Error(w.pickBuilding);
    const [name, amount, currency] = [form.name.trim(), form.amount.trim(), form.currency.trim()];
    const cost = { place, name, from: form.from, to: dayAfter(form.last), part: form.part, kind: form.kind, amount, currency, ...stated };
    onSaved(await api.billing.setCost({ ...cost, sharedBy: form.sharedBy }, unchanged(reason)));
  };
  return (
    <Ask title={known ? pathText(known) : w.costTitle} sub={w.costText} leave={billing.cancel} act={w.save} onAct={save} onClose={onClose}>
      {!known && <PathPicker label={billing.building} class="ask" deepest="building" value={picked} onValue={pick} />}
      <div class="fields ask">
        <Input label={w.name} required disabled={Boolean(known)} {...field("name")} />
        <Select label={w.part} among={PARTS.map((part) => [part, partName(part)])} {...field("part")} />
        <ValueInput label={billing.first} kind="day" required disabled={Boolean(known)} {...field("from")} />
        <ValueInput label={billing.last} kind="day" required={!isStock} min={form.from} {...field("last")} />
        <ValueInput label={billing.amount} kind="decimal" required={!isStock} {...field("amount")} />
        <Input label={w.currency} required placeholder="EUR, CNY" {...field("currency")} />
        <Select
          label={w.costKind}
          among={[["", w.kindByName], ...Object.keys(COST_KINDS).map((kind) => [kind, costKindName(kind)] as const)]}
          {...field("kind")}
        />
        <Select label={previewName("shared_by")} among={KEYS.map((key) => [key, sharedByName(key)])} {...field("sharedBy")} />
      </div>
      <details class="billing-options ask" open={isStock || Boolean(quantity)}>
        <summary>{details.title}</summary>
        <div class="fields ask">
          <ValueInput label={details.quantity} kind="decimal" {...detail("quantity")} />
          <Select label={details.unit} among={UNITS} {...detail("unit")} />
          {(["co2Kg", "co2Cost", "labour", "taxes", "kwhPerUnit"] as const).map((name) => (
            <ValueInput key={name} label={details[name]} kind="decimal" {...detail(name)} />
          ))}
        </div>
      </details>
    </Ask>
  );
}
