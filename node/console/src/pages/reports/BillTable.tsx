import { useMemo, useState } from "preact/hooks";
import type { BillGroup, BillRow } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { rowStatusName, unitName } from "../../codes/bills";
import { plantZone } from "../../format/clock";
import { dayOf } from "../../format/days";
import { number, total } from "../../format/number";
import { BillRows } from "../../parts/BillRows";
import { askedSort, byAmount, SortHeading, type SortKeys, sortedBy } from "../../parts/SortHeading";
import type { BillRequest } from "./useBill";
import { w } from "./words";

const FIRST = 200;

const ROW_KEYS: SortKeys<BillRow> = {
  meter: ({ meter }) => meter,
  place: ({ path }) => path,
  account: ({ account }) => account,
  begin: ({ beginInUnit }) => byAmount(beginInUnit),
  end: ({ endInUnit }) => byAmount(endInUnit),
  used: ({ usedInUnit }) => byAmount(usedInUnit),
  status: rowStatusName,
};

const GROUP_KEYS: SortKeys<BillGroup> = {
  name: ({ name }) => name,
  rows: ({ rows }) => rows,
  check: ({ toCheck }) => toCheck,
  held: ({ held }) => held,
  used: ({ usedInUnit }) => byAmount(usedInUnit),
};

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
  const sort = askedSort();
  const [shown, more] = useFirst(useMemo(() => sortedBy(rows, ROW_KEYS, sort), [rows, sort]));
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
  const [shown, more] = useFirst(sortedBy(groups, GROUP_KEYS));
  return (
    <div class="scroll">
      <table class="tbl">
        <thead>
          <tr>
            <SortHeading by="name" usual="name">{w.group}</SortHeading>
            <SortHeading by="rows" class="num wide">{w.meters}</SortHeading>
            <SortHeading by="check" class="num wide">{w.checkColumn}</SortHeading>
            <SortHeading by="held" class="num">{w.heldColumn}</SortHeading>
            <SortHeading by="used" class="num">
              {w.used} <span class="u">{unitName(unit)}</span>
            </SortHeading>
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
