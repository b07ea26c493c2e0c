// What a sender measures, by the names of `hearth decode`.
import { type Both, said } from "../../language/words";

const MEDIA = new Map<string, Both<string>>([
  ["heat", ["Heat meter", "热量表"]],
  ["heat_outlet", ["Heat meter", "热量表"]],
  ["heat_inlet", ["Heat meter", "热量表"]],
  ["cooling_outlet", ["Cooling meter", "冷量表"]],
  ["cooling_inlet", ["Cooling meter", "冷量表"]],
  ["heat_cooling", ["Heat and cooling meter", "冷热量表"]],
  ["heat_cost_allocator", ["Heat cost allocator", "热分配计"]],
  ["water", ["Water meter", "水表"]],
  ["cold_water", ["Cold water meter", "冷水表"]],
  ["warm_water", ["Warm water meter", "温水表"]],
  ["hot_water", ["Hot water meter", "热水表"]],
  ["electricity", ["Electricity meter", "电表"]],
  ["gas", ["Gas meter", "燃气表"]],
  ["valve", ["Valve", "阀门"]],
  ["room_sensor", ["Room sensor", "室温采集器"]],
  ["repeater", ["Repeater", "中继器"]],
  ["radio_adapter", ["Radio adapter", "无线转换器"]],
]);

export function mediumName(medium: string): string {
  const known = MEDIA.get(medium);
  return known ? said(known) : medium.replaceAll("_", " ") || "–";
}
