// What differs between the newest stored readings of some meters, and what a changed profile makes of their telegrams.
import type { Reading } from "../../api/generated/admin_pb";
import type { ProfileExample } from "../../api/generated/profiles_pb";
import { doubtName } from "../../codes/doubts";
import { missedName } from "../../codes/missed";
import { type Glossary, lookUp } from "../../codes/terms";
import { number } from "../../format/number";
import { decimalsOf, isQuantity, measured, unitOf } from "../../parts/measured";
import { pointText } from "../../parts/points/values";
import { quantityName } from "../../parts/quantityNames";
import { w } from "./words";

const EXAMPLES_SHOWN = 3;
const VALVE_STATES: Glossary = { open: ["开", "offen"], closed: ["关", "geschlossen"], moving: ["动作中", "fährt"], fault: ["故障", "gestört"] };

export function Differences({ examples }: { examples: readonly ProfileExample[] }) {
  if (examples.length === 0) return null;
  return (
    <table class="tbl ask profiles-differences">
      <thead>
        <tr>
          <th>{w.before}</th>
          <th>{w.after}</th>
        </tr>
      </thead>
      <tbody>
        {examples.slice(0, EXAMPLES_SHOWN).map((example) => (
          <Example key={example.meter} example={example} />
        ))}
      </tbody>
    </table>
  );
}

function Example({ example: { meter, before, after, error } }: { example: ProfileExample }) {
  const stored = before ? contents(before) : [];
  const decoded = after ? contents(after) : [error];
  const only = (own: string[], other: string[]) => own.filter((text) => !other.includes(text)).join("\n") || "–";
  return (
    <tr>
      <td>
        <div class="tiny faint">{meter}</div>
        {only(stored, decoded)}
      </td>
      <td class={after ? undefined : "bad"}>{only(decoded, stored)}</td>
    </tr>
  );
}

/** Each value, point and flag of a reading, in words. */
function contents(reading: Reading): string[] {
  if (reading.missed) return [missedName(reading.missed)];
  const values = reading.values.map(({ quantity }) => valueText(reading, quantity));
  const points = reading.points.map((point) => `${point.name} ${pointText(point, [reading])} ${point.unit}`);
  const valve = reading.valve ? [w.valve(lookUp(VALVE_STATES, reading.valve) ?? reading.valve)] : [];
  return [...values, ...points, ...valve, ...reading.doubts.map(doubtName)];
}

function valueText(reading: Reading, quantity: string): string {
  if (!isQuantity(quantity)) return `${quantity} ${reading.values.find((value) => value.quantity === quantity)?.value}`;
  const value = measured(reading, quantity) ?? 0;
  return `${quantityName(quantity)} ${number(value, decimalsOf([value]))}\u00a0${unitOf(quantity)}`;
}
