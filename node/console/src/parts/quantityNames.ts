// The names of the quantities that comparisons and alarm rules are about, by their names in the API.
import { said, type Translated } from "../language/words";

const NAMES: Readonly<Record<string, Translated<string>>> = {
  energy: ["Energy", "热量", "Energie"],
  energy_per_area: ["Energy per floor area", "单位面积耗热", "Energie je Wohnfläche"],
  volume: ["Volume", "水量", "Volumen"],
  power: ["Power", "功率", "Leistung"],
  flow: ["Flow", "流量", "Durchfluss"],
  supply_temp: ["Supply temperature", "供水温度", "Vorlauftemperatur"],
  return_temp: ["Return temperature", "回水温度", "Rücklauftemperatur"],
  temp_difference: ["Cooling ΔT", "供回水温差", "Spreizung"],
  room_temp: ["Room temperature", "室温", "Raumtemperatur"],
  radiator_temp: ["Radiator temperature", "散热器温度", "Heizkörpertemperatur"],
  target_temp: ["Target temperature", "设定温度", "Solltemperatur"],
  humidity: ["Humidity", "相对湿度", "Luftfeuchte"],
  valve_percent: ["Valve opening", "阀门开度", "Ventilöffnung"],
};

/** One that this console does not know keeps its name. */
export function quantityName(quantity: string): string {
  const name = Object.hasOwn(NAMES, quantity) ? NAMES[quantity] : undefined;
  return name ? said(name) : quantity;
}
