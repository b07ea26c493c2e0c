// What a sender measures, by the names of `hearth decode`.
import { type Translated, said } from "../../language/words";

const MEDIA = new Map<string, Translated<string>>([
  ["heat", ["Heat meter", "热量表", "Wärmezähler"]],
  ["heat_outlet", ["Heat meter", "热量表", "Wärmezähler"]],
  ["heat_inlet", ["Heat meter", "热量表", "Wärmezähler"]],
  ["cooling_outlet", ["Cooling meter", "冷量表", "Kältezähler"]],
  ["cooling_inlet", ["Cooling meter", "冷量表", "Kältezähler"]],
  ["heat_cooling", ["Heat and cooling meter", "冷热量表", "Wärme- und Kältezähler"]],
  ["heat_cost_allocator", ["Heat cost allocator", "热分配计", "Heizkostenverteiler"]],
  ["water", ["Water meter", "水表", "Wasserzähler"]],
  ["cold_water", ["Cold water meter", "冷水表", "Kaltwasserzähler"]],
  ["warm_water", ["Warm water meter", "温水表", "Warmwasserzähler"]],
  ["hot_water", ["Hot water meter", "热水表", "Heißwasserzähler"]],
  ["electricity", ["Electricity meter", "电表", "Stromzähler"]],
  ["gas", ["Gas meter", "燃气表", "Gaszähler"]],
  ["valve", ["Valve", "阀门", "Ventil"]],
  ["room_sensor", ["Room sensor", "室温采集器", "Raumfühler"]],
  ["repeater", ["Repeater", "中继器", "Repeater"]],
  ["radio_adapter", ["Radio adapter", "无线转换器", "Funkadapter"]],
]);

export function mediumName(medium: string): string {
  const known = MEDIA.get(medium);
  return known ? said(known) : medium.replaceAll("_", " ") || "–";
}
