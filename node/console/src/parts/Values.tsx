// What the meter said last.
import type { Reading } from "../api/generated/admin_pb";
import { number } from "../format/number";
import { dayText } from "../format/time";
import { type Both, words } from "../language/words";
import { type Quantity, decimalsOf, measured, unitOf } from "./measured";

/** In the order in which they are shown. */
const w = words({
  energy: ["Energy", "热量"],
  cooling_energy: ["Cooling energy", "冷量"],
  volume: ["Volume", "累计流量"],
  allocator_units: ["Allocator units", "热分配计读数"],
  power: ["Power", "功率"],
  flow: ["Flow", "流量"],
  supply_temp: ["Supply", "供水"],
  return_temp: ["Return", "回水"],
  temp_difference: ["Difference", "温差"],
  room_temp: ["Room", "室温"],
  target_temp: ["Set point", "设定温度"],
  radiator_temp: ["Radiator", "散热器温度"],
  humidity: ["Humidity", "相对湿度"],
  valve_percent: ["Valve opening", "阀门开度"],
  due_energy: ["Energy at due date", "结算日热量"],
  due_cooling_energy: ["Cooling at due date", "结算日冷量"],
  due_volume: ["Volume at due date", "结算日累计流量"],
  due_allocator_units: ["Units at due date", "结算日读数"],
} satisfies Record<Quantity, Both<string>>);

const also = words({ dueDate: ["Due date", "结算日"] });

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
