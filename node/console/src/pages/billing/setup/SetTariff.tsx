import { api, because } from "../../../api/client";
import { type Tariff, TariffSchema } from "../../../api/generated/billing_pb";
import { message } from "../../../api/numbers";
import { dayAfter, dayBefore } from "../../../format/days";
import { Ask } from "../../../parts/Ask";
import { Input, Select, useForm } from "../../../parts/Field";
import { w as billing } from "../words";
import { allocationName, perName, w } from "./words";

interface Props {
  /** undefined: a new one. */
  known?: Tariff;
  all: readonly Tariff[];
  onClose: () => void;
}

export function SetTariff({ known, all, onClose }: Props) {
  const { $typeName, $unknown, homes, to, ...first } = known ?? message(TariffSchema, { currency: all[0]?.currency });
  const [{ last, ...form }, field] = useForm({ ...first, unit: first.unit || "kWh", per: first.per || "month", last: dayBefore(to) });
  const save = async (reason: string) => {
    const tariff = Object.fromEntries(Object.entries(form).map(([name, text]) => [name, text.trim()])) as typeof form;
    // The cluster would replace the other one.
    if (!known && all.some(({ name, from }) => name === tariff.name && from === tariff.from)) throw new Error(w.taken);
    await api.billing.setTariff({ ...tariff, currency: tariff.currency.toUpperCase(), to: dayAfter(last) }, because(reason));
  };
  const options = (values: string[], name: (value: string) => string) => values.map((value) => [value, name(value)] as const);
  return (
    <Ask title={known ? w.editTitle(known.name) : w.addTitle} sub={w.tariffText} leave={billing.cancel} act={w.save} onAct={save} onClose={onClose}>
      <div class="fields ask">
        <Input label={w.name} required disabled={Boolean(known)} {...field("name")} />
        <Input label={w.currency} required placeholder="EUR, CNY" {...field("currency")} />
        <Input label={billing.first} kind="date" required disabled={Boolean(known)} {...field("from")} />
        <Input label={form.per === "term" ? billing.last : w.lastOpen} kind="date" required={form.per === "term"} min={form.from} {...field("last")} />
      </div>
      <Input label={w.whichHomes} class="ask" placeholder="station=S1" {...field("selector")} />
      <Select label={w.allocation} class="ask" among={options(["", "meters", "area"], allocationName)} {...field("allocation")} />
      <div class="fields of-three ask">
        <Input label={w.heatPrice} kind="decimal" {...field("heatPrice")} />
        <Input label={w.coolingPrice} kind="decimal" {...field("coolingPrice")} />
        <Select label={w.perUnit} among={["kWh", "MWh", "GJ", "Gcal"]} {...field("unit")} />
        <Input label={w.fixed} kind="decimal" {...field("fixed")} />
        <Input label={w.areaPrice} kind="decimal" {...field("areaPrice")} />
        <Input label={w.capPrice} kind="decimal" {...field("cap")} />
      </div>
      <Select label={w.per} class="ask" among={options(["month", "year", "term"], perName)} {...field("per")} />
    </Ask>
  );
}
