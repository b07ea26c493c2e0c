import { useState } from "preact/hooks";
import { api } from "../../../api/client";
import { type Tariff, TariffSchema } from "../../../api/generated/billing_pb";
import { useIfMatch } from "../../../api/ifMatch";
import { message } from "../../../api/numbers";
import { named } from "../../../codes/bills";
import { dayAfter, dayBefore } from "../../../format/days";
import { decimal } from "../../../format/number";
import { Ask } from "../../../parts/Ask";
import { Input, Lines, Select, useForm } from "../../../parts/Field";
import { PlacePicker } from "../../../parts/PlacePicker";
import { ValueInput } from "../../../parts/ValueInput";
import { w as billing } from "../words";
import { ClassField } from "./Facts";
import { classWords } from "./SetClass";
import { allocationName, HEAT_SOURCES, perName, ruleName, w } from "./words";

const PRESETS = ["germany-2023", "germany", "china"];
const RULES = ["heating_by", "heating_use_percent", "hot_water_use_percent", "hot_water_celsius", "hot_water_divisor"] as const;

function ruleOf(line: string): [string, string] {
  const [, name, value = ""] = /^([^=]+)=(.*)$/.exec(line) ?? [];
  if (!name) throw new Error(w.ruleWrong(line));
  return [name.trim(), value.trim()];
}

const CLASS_TERM = "class=";

interface Props {
  /** undefined: a new one. */
  known?: Tariff;
  /** The new one begins with the values of `known`, which stays as it is. */
  isFollowed?: boolean;
  all: readonly Tariff[];
  presets: readonly Tariff[];
  onClose: () => void;
}

export function SetTariff({ known, isFollowed, all, presets, onClose }: Props) {
  const isNew = !known || isFollowed;
  const unchanged = useIfMatch(isNew ? undefined : known.etag);
  const { $typeName, $unknown, homes, etag, changes, chargePrices, to, preset, rules, information, isTaxIncluded, ...first } =
    known ?? message(TariffSchema, { currency: all[0]?.currency });
  const allocation = first.allocation || (PRESETS.includes(preset) ? preset : "");
  const terms = first.selector.split(",");
  const [{ last, homeClass, ...form }, field] = useForm({
    ...first,
    selector: terms.filter((term) => !term.startsWith(CLASS_TERM)).join(","),
    homeClass: terms.find((term) => term.startsWith(CLASS_TERM))?.slice(CLASS_TERM.length) ?? "",
    allocation,
    unit: first.unit || "kWh",
    per: first.per || "month",
    from: isFollowed ? "" : first.from,
    last: isFollowed ? "" : dayBefore(to),
  });
  const [{ hotWater, ...typed }, rule] = useForm({
    ...(Object.fromEntries(RULES.map((name) => [name, rules[name] ?? ""])) as Record<(typeof RULES)[number], string>),
    hotWater: preset.startsWith("germany") && !rules.hot_water_use_percent ? "none" : "",
  });
  const [{ included }, tax] = useForm({ included: isTaxIncluded ? "yes" : "" });
  const isShared = PRESETS.includes(form.allocation);
  // The rules that have no field of their own, as lines of name=value. Each preset has its own.
  const others = Object.entries(rules).filter(([name]) => !(name in typed));
  const [lines, setLines] = useState({
    [preset]: others
      .map((rule) => rule.join("="))
      .sort()
      .join("\n"),
  });
  const sharing = () => {
    const kept = (lines[form.allocation] ?? "")
      .split("\n")
      .filter((line) => line.trim())
      .map(ruleOf);
    const given = Object.entries(typed).filter(([, value]) => value.trim());
    const none = hotWater ? [["hot_water_use_percent", ""]] : [];
    return { allocation: "", cap: "", coolingPrice: "", preset: form.allocation, rules: Object.fromEntries([...kept, ...given, ...none]) };
  };
  const save = async (reason: string) => {
    const tariff = Object.fromEntries(Object.entries(form).map(([name, text]) => [name, text.trim()])) as typeof form;
    tariff.selector = [tariff.selector, homeClass.trim() && CLASS_TERM + homeClass.trim()].filter(Boolean).join(",");
    // A preset that shares no costs has no field here.
    const taxed = { ...tariff, information, preset: PRESETS.includes(preset) ? "" : preset, isTaxIncluded: Boolean(included && tariff.taxPercent) };
    await api.billing.setTariff({ ...taxed, ...(isShared && sharing()), currency: tariff.currency.toUpperCase(), to: dayAfter(last) }, unchanged(reason));
  };
  const options = (values: string[], name: (value: string) => string) => values.map((value) => [value, name(value)] as const);
  const usual = (name: string) => presets.find(({ preset }) => preset === form.allocation)?.rules[name] ?? "";
  const hint = (name: string) => w.ruleHint(usual(name) === "heat-price" ? w.byHeatPrice : decimal(usual(name)));
  const divisor = typed.hot_water_divisor || usual("hot_water_divisor");
  const title = known ? (isFollowed ? w.followTitle : w.editTitle)(known.name) : w.addTitle;
  return (
    <Ask title={title} sub={isFollowed ? w.followText : w.tariffText} leave={billing.cancel} act={w.save} onAct={save} onClose={onClose}>
      <div class="fields ask">
        <Input label={w.name} required disabled={Boolean(known)} {...field("name")} />
        <Input label={w.currency} required placeholder="EUR, CNY" {...field("currency")} />
        <ValueInput label={billing.first} kind="day" required disabled={!isNew} {...field("from")} />
        <ValueInput label={form.per === "term" ? billing.last : w.lastOpen} kind="day" required={form.per === "term"} min={form.from} {...field("last")} />
      </div>
      <PlacePicker label={w.whichHomes} class="ask" {...field("selector")} />
      <div class="fields ask">
        <ClassField hint={classWords.ofTariff} {...field("homeClass")} />
      </div>
      <Select label={w.allocation} class="ask" among={options(["", "meters", "area", ...PRESETS], allocationName)} {...field("allocation")} />
      {isShared && (
        <div class="fields ask">
          <Select label={ruleName("heating_by")} among={options(["", "meters", "allocators", "open-time"], ruleName)} {...rule("heating_by")} />
          <ValueInput label={ruleName("heating_use_percent")} hint={hint("heating_use_percent")} kind="decimal" {...rule("heating_use_percent")} />
          {form.allocation.startsWith("germany") && (
            <Select
              label={w.hotWater}
              among={[
                ["", w.withHotWater],
                ["none", w.noHotWater],
              ]}
              {...rule("hotWater")}
            />
          )}
          {form.allocation.startsWith("germany") &&
            !hotWater &&
            (["hot_water_use_percent", "hot_water_celsius"] as const).map((name) => (
              <ValueInput key={name} label={ruleName(name)} hint={hint(name)} kind="decimal" {...rule(name)} />
            ))}
          {form.allocation === "germany" && !hotWater && (
            <Select
              label={w.heatSource}
              among={options([...new Set([divisor, ...Object.keys(HEAT_SOURCES)])], named(HEAT_SOURCES))}
              {...rule("hot_water_divisor")}
              value={divisor}
            />
          )}
        </div>
      )}
      {isShared && (
        <details class="billing-options ask">
          <summary>{w.moreRules}</summary>
          <Lines label={w.rulesAs} name="rules" value={lines[form.allocation] ?? ""} onValue={(text) => setLines({ ...lines, [form.allocation]: text })} />
        </details>
      )}
      <div class="fields of-three ask">
        <ValueInput label={w.heatPrice} kind="decimal" {...field("heatPrice")} />
        {!isShared && <ValueInput label={w.coolingPrice} kind="decimal" {...field("coolingPrice")} />}
        <Select label={w.perUnit} among={["kWh", "MWh", "GJ", "Gcal"]} {...field("unit")} />
        <ValueInput label={w.fixed} kind="decimal" {...field("fixed")} />
        <ValueInput label={w.areaPrice} kind="decimal" {...field("areaPrice")} />
        {!isShared && <ValueInput label={w.capPrice} kind="decimal" {...field("cap")} />}
      </div>
      <Select label={w.per} class="ask" among={options(["day", "month", "year", "term"], perName)} {...field("per")} />
      <div class="fields ask">
        <ValueInput label={w.taxPercent} kind="decimal" {...field("taxPercent")} />
        <Select
          label={w.taxIs}
          among={[
            ["", w.taxAdded],
            ["yes", w.taxIncluded],
          ]}
          {...tax("included")}
        />
      </div>
    </Ask>
  );
}
