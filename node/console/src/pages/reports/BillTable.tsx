import { useState } from "preact/hooks";
import type { BillGroup, BillRow } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { unitName } from "../../codes/bills";
import { plantZone } from "../../format/clock";
import { dayOf } from "../../format/days";
import { number, total } from "../../format/number";
import { BillRows } from "../../parts/BillRows";
import type { BillRequest } from "./useBill";
import { w } from "./words";

const FIRST = 200;

/** The first of many, and the button that shows more. */
function useFirst<T>(all: readonly T[]) {
  const [most, setMost] = useState(FIRST);
  const more = all.length > most && (
    <button class="btn bare more" onClick={() => setMost(most * 5)}>
      {w.more(all.length - most)}
    </button>
  );
  return [all.slice(0, most), more] as const;
}

export function BillTable({ rows, request }: { rows: readonly BillRow[]; request: BillRequest }) {
  const [shown, more] = useFirst(rows);
  const whole = { from: dayOf(request.from, plantZone.value), to: dayOf(request.to, plantZone.value) };
  const explained = (row: BillRow) => at.explain({ meter: `#${row.meterId}`, ...whole, counter: request.counter, unit: request.unit });
  return (
    <>
      <BillRows rows={shown} whole={whole} explained={explained} />
      {more}
    </>
  );
}

export function SumTable({ groups, unit }: { groups: readonly BillGroup[]; unit: string }) {
  const [shown, more] = useFirst(groups);
  return (
    <div class="scroll">
      <table class="tbl">
        <thead>
          <tr>
            <th>{w.group}</th>
            <th class="num wide">{w.meters}</th>
            <th class="num wide">{w.checkColumn}</th>
            <th class="num">{w.heldColumn}</th>
            <th class="num">
              {w.used} <span class="u">{unitName(unit)}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {shown.map(({ name, rows, toCheck, held, usedInUnit }) => (
            <tr key={name}>
              <td class="med">{name || <span class="faint">{w.none}</span>}</td>
              <td class="num wide">{number(rows)}</td>
              <td class={`num wide ${toCheck ? "" : "faint"}`}>{number(toCheck)}</td>
              <td class={`num ${held ? "warn b" : "faint"}`}>{number(held)}</td>
              <td class="num b">{total(usedInUnit, unit)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </div>
  );
}
