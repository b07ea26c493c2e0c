// What the meter said last.
import type { Reading } from "../api/generated/admin_pb";
import { dayText } from "../format/calendar";
import { decimal, number } from "../format/number";
import { type Translated, words } from "../language/words";
import { type Quantity, decimalsOf, measured, unitOf } from "./measured";

/** In the order in which they are shown. */
const w = words({
  energy: ["Energy", "热量", "Energie"],
  cooling_energy: ["Cooling energy", "冷量", "Kälteenergie"],
  volume: ["Volume", "累计流量", "Volumen"],
  allocator_units: ["Allocator units", "热分配计读数", "Verbrauchseinheiten"],
  power: ["Power", "功率", "Leistung"],
  flow: ["Flow", "流量", "Durchfluss"],
  supply_temp: ["Supply", "供水", "Vorlauf"],
  return_temp: ["Return", "回水", "Rücklauf"],
  temp_difference: ["Difference", "温差", "Spreizung"],
  room_temp: ["Room", "室温", "Raum"],
  target_temp: ["Set point", "设定温度", "Sollwert"],
  radiator_temp: ["Radiator", "散热器温度", "Heizkörper"],
  humidity: ["Humidity", "相对湿度", "Luftfeuchte"],
  valve_percent: ["Valve opening", "阀门开度", "Ventilöffnung"],
  due_energy: ["Energy at due date", "结算日热量", "Energie am Stichtag"],
  due_cooling_energy: ["Cooling at due date", "结算日冷量", "Kälte am Stichtag"],
  due_volume: ["Volume at due date", "结算日累计流量", "Volumen am Stichtag"],
  due_allocator_units: ["Units at due date", "结算日读数", "Einheiten am Stichtag"],
} satisfies Record<Quantity, Translated<string>>);

/** The detail of a command. That of a read is like `energy 540.6 kWh, volume 12.3 m3 (mbus-generic)`. */
export const detailText = (detail: string): string =>
  detail.replace(/(?<=^|, )(\w+) (-?\d+(?:\.\d+)?) (kWh|m3|kW|°C)/g, (all, name: string, digits: string, unit: string) =>
    Object.hasOwn(w, name) ? `${w[name as Quantity]} ${decimal(digits)}\u00a0${unit.replace("3", "³")}` : all,
  );

const also = words({ dueDate: ["Due date", "结算日", "Stichtag"] });

const SHOWN = Object.keys(w) as Quantity[];
/** So many readings tell how many decimals the meter gives. */
const RECENT = 20;

/** Some meters leave the difference to their readers. */
function value(reading: Reading, quantity: Quantity): number | undefined {
  const own = measured(reading, quantity);
  if (own !== undefined || quantity !== "temp_difference") return own;
  const [supply, back] = [measured(reading, "supply_temp"), measured(reading, "return_temp")];
  return supply !== undefined && back !== undefined ? supply - back : undefined;
}

export function Values({ readings }: { readings: readonly Reading[] }) {
  const read = readings.filter((reading) => !reading.missed).slice(-RECENT);
  const last = read.at(-1);
  if (!last) return null;
  const recent = (quantity: Quantity) => read.map((reading) => value(reading, quantity)).filter((value) => value !== undefined);
  return (
    <dl class="vals live">
      {SHOWN.map((quantity) => {
        const present = value(last, quantity);
        if (present === undefined) return null;
        return (
          <div key={quantity}>
            <dt>{w[quantity]}</dt>
            <dd>
              {number(present, decimalsOf(recent(quantity)))}
              <span class="u">{unitOf(quantity)}</span>
            </dd>
          </div>
        );
      })}
      {/^\d{4}-/.test(last.dueDate) && (
        <div>
          <dt>{also.dueDate}</dt>
          <dd>{dayText(last.dueDate.slice(0, 10))}</dd>
        </div>
      )}
    </dl>
  );
}
