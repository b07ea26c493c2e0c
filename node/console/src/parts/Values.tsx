// What the meter said last.
import type { Reading } from "../api/generated/admin_pb";
import { dayText } from "../format/calendar";
import { decimal, number } from "../format/number";
import { words } from "../language/words";
import { type Quantity, decimalsOf, isQuantity, measured, quantitiesOf, unitOf } from "./measured";
import { quantityName } from "./quantityNames";

/** Beside each other, these need no word for "temperature". */
const short = words({
  supply_temp: ["Supply", "供水", "Vorlauf"],
  return_temp: ["Return", "回水", "Rücklauf"],
  temp_difference: ["Difference", "温差", "Spreizung"],
  room_temp: ["Room", "室温", "Raum"],
  target_temp: ["Set point", "设定温度", "Sollwert"],
  radiator_temp: ["Radiator", "散热器温度", "Heizkörper"],
});

const nameOf = (quantity: string): string => (Object.hasOwn(short, quantity) ? short[quantity as keyof typeof short] : quantityName(quantity));

/** The detail of a command. That of a read is like `energy 540.6 kWh, volume 12.3 m3 (mbus-generic)`. */
export const detailText = (detail: string): string =>
  detail
    .replace(/^replaced by command (\d+)$/, (_, newer: string) => also.replacedBy(newer))
    .replace(/(?<=^|, )(\w+) (-?\d+(?:\.\d+)?) (kWh|m3|kW|°C)/g, (all, name: string, digits: string, unit: string) =>
      isQuantity(name) ? `${nameOf(name)} ${decimal(digits)}\u00a0${unit.replace("3", "³")}` : all,
    );

const also = words({
  dueDate: ["Due date", "结算日", "Stichtag"],
  replacedBy: (newer: string) => [`replaced by command ${newer}`, `已被指令 ${newer} 取代`, `durch Befehl ${newer} ersetzt`],
});

const SHOWN = ["register", "present", "due"].flatMap((role) => quantitiesOf(role));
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
  if (!last?.values.length) return null;
  const recent = (quantity: Quantity) => read.map((reading) => value(reading, quantity)).filter((value) => value !== undefined);
  return (
    <dl class="vals live">
      {SHOWN.map((quantity) => {
        const present = value(last, quantity);
        if (present === undefined) return null;
        return (
          <div key={quantity}>
            <dt>{nameOf(quantity)}</dt>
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
