// What the meter said last.
import type { Reading } from "../api/generated/admin_pb";
import { number } from "../format/number";
import { words } from "../language/words";
import { type Quantity, decimalsOf, measured, unitOf } from "./measured";

const w = words({
  energy: ["Energy", "热量"],
  cooling: ["Cooling energy", "冷量"],
  volume: ["Volume", "累计流量"],
  power: ["Power", "功率"],
  flow: ["Flow", "流量"],
  supply: ["Supply", "供水"],
  return: ["Return", "回水"],
  difference: ["Difference", "温差"],
});

const SHOWN: readonly (readonly [Quantity, "energy" | "cooling" | "volume" | "power" | "flow" | "supply" | "return" | "difference"])[] = [
  ["energy", "energy"],
  ["cooling_energy", "cooling"],
  ["volume", "volume"],
  ["power", "power"],
  ["flow", "flow"],
  ["supply_temp", "supply"],
  ["return_temp", "return"],
  ["temp_difference", "difference"],
];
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
      {SHOWN.map(([quantity, name]) => {
        const present = value(last, quantity);
        if (present === undefined) return null;
        return (
          <div key={quantity}>
            <dt>{w[name]}</dt>
            <dd>
              {number(present, decimalsOf(recent(quantity)))}
              <span class="u">{unitOf(quantity)}</span>
            </dd>
          </div>
        );
      })}
    </dl>
  );
}
