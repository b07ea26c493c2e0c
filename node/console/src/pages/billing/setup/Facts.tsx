// The capacity of a home, and what heats a building: facts that hold from a day on.
import type { DatedFact } from "../../../api/generated/billing_pb";
import { named } from "../../../codes/bills";
import { dayText } from "../../../format/calendar";
import { words } from "../../../language/words";
import { Input, Select } from "../../../parts/Field";
import { ValueInput } from "../../../parts/ValueInput";

const w = words({ more: ["Capacity and heating", "容量与热源", "Leistung und Heizung"] });

const USUAL_CLASSES = ["dwelling", "shop", "suspended"];

const factName = named({
  class: ["Class", "类别", "Klasse"],
  capacity: ["Capacity (kW)", "容量（kW）", "Leistung (kW)"],
  flow_capacity: ["Contracted flow (m³/h)", "合同流量（m³/h）", "Vertragsdurchfluss (m³/h)"],
  hot_water_area: ["Area for hot water (m²); 0 for none", "热水分摊面积（m²），无热水填 0", "Fläche für Warmwasser (m²); 0 ohne"],
  kwh_per_unit: ["kWh per allocator unit", "热分配计每单位 kWh", "kWh je Verteilereinheit"],
  heated_by: ["Heated by", "热源", "Beheizt mit"],
  building_address: ["Address of the building", "楼栋地址", "Anschrift des Gebäudes"],
  building_use: ["Use of the building", "楼栋用途", "Nutzung des Gebäudes"],
  co2_restrictions: ["Restrictions by public law", "公法限制", "Öffentlich-rechtliche Beschränkungen"],
  climate_factor: ["Climate factor", "气候系数", "Klimafaktor"],
});

export const valueName = named({
  "district-heat": ["District heat", "集中供热", "Fernwärme"],
  gas: ["Gas, by gross calorific value", "天然气（按高位热值）", "Gas, nach Brennwert"],
  "gas-net": ["Gas, by net calorific value", "天然气（按低位热值）", "Gas, nach Heizwert"],
  "gas-l": ["L gas, by net calorific value", "低热值天然气（按低位热值）", "Erdgas L, nach Heizwert"],
  lpg: ["LPG", "液化石油气", "Flüssiggas"],
  oil: ["Oil", "燃油", "Heizöl"],
  pellets: ["Pellets", "木颗粒", "Pellets"],
  "wood-chips": ["Wood chips", "木片", "Holzhackschnitzel"],
  "heat-pump": ["Heat pump", "热泵", "Wärmepumpe"],
  dwelling: ["Dwelling", "住宅", "Wohnung"],
  shop: ["Shop", "商铺", "Laden"],
  suspended: ["Heating suspended", "停暖", "Stillgelegt"],
  residential: ["Homes", "住宅", "Wohngebäude"],
  other: ["Not mainly homes", "非住宅", "Nichtwohngebäude"],
  owners: ["Owners' association", "业主共同体", "Eigentümergemeinschaft"],
});

const CHOICES = {
  heated_by: ["district-heat", "gas", "gas-net", "gas-l", "lpg", "oil", "pellets", "wood-chips", "heat-pump"],
  building_use: ["residential", "other", "owners"],
  co2_restrictions: ["0", "1", "2"],
};

interface Props {
  values: Readonly<Record<string, string>>;
  isBuilding: boolean;
  onValue: (name: string, value: string) => void;
}

export function FactFields({ values, isBuilding, onValue }: Props) {
  const field = (name: string) => ({ name, label: factName(name), value: values[name] ?? "", onValue: (value: string) => onValue(name, value) });
  return (
    <details class="billing-options ask">
      <summary>{w.more}</summary>
      <div class="fields ask">
        <ValueInput kind="decimal" {...field("capacity")} />
        <ValueInput kind="decimal" {...field("flow_capacity")} />
        {isBuilding &&
          Object.entries(CHOICES).map(([name, choices]) => (
            <Select key={name} among={["", ...choices].map((value) => [value, valueName(value)] as const)} {...field(name)} />
          ))}
        {isBuilding && <ValueInput kind="decimal" {...field("climate_factor")} />}
        {isBuilding && <Input {...field("building_address")} />}
        <ValueInput kind="decimal" {...field(isBuilding ? "kwh_per_unit" : "hot_water_area")} />
      </div>
    </details>
  );
}

/** The class of a home: one of the usual ones, or any word of the company's. */
export function ClassField({ hint, value, onValue }: { hint: string; value: string; onValue: (value: string) => void }) {
  const suggestions = USUAL_CLASSES.map((name) => [name, valueName(name)] as const);
  return <Input name="class" label={factName("class")} hint={hint} suggestions={suggestions} value={value} onValue={onValue} />;
}

export function FactLines({ facts }: { facts: readonly DatedFact[] }) {
  return facts.map(({ from, name, value }) => (
    <span key={`${name} ${from}`} class="under">
      {factName(name)}: {valueName(value) || "–"}
      {from && ` (${dayText(from)})`}
    </span>
  ));
}
