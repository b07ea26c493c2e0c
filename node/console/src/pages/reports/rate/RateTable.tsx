// A page of the ledger's groups, and the total of all pages.
import type { LedgerGroup } from "../../../api/generated/admin_pb";
import { number, percentText } from "../../../format/number";
import { Pager } from "../../../parts/Pager";
import { SortHeading } from "../../../parts/SortHeading";
import { COUNTS, type Count, sortName } from "./columns";
import { groupTitles, nameIn } from "./groups";
import { w } from "./words";

/** A period that is over has none of these, and gets no columns for them. */
const RARE: readonly Count[] = ["waiting", "open", "unaccounted"];
const isBad = (count: Count): boolean => count === "missed" || count === "unaccounted";
const look = (count: Count): string => (isBad(count) ? "num" : "num wide");

export function RateTable({ rows, groupCount, total, by }: { rows: readonly LedgerGroup[]; groupCount: number; total: LedgerGroup; by: readonly string[] }) {
  const counts = COUNTS.filter((count) => total[count] > 0 || !RARE.includes(count));
  return (
    <>
      <div class="scroll">
        <table class="tbl">
          <thead>
            <tr>
              {by.map((group) => (
                <SortHeading key={group} by={group}>
                  {groupTitles().get(group)}
                </SortHeading>
              ))}
              {counts.map((count) => (
                <SortHeading key={count} by={sortName(count)} class={look(count)}>
                  {w[count]}
                </SortHeading>
              ))}
              <SortHeading by="rate" class="num">
                {w.rate}
              </SortHeading>
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr key={JSON.stringify(row.names)}>
                {by.map((group, index) => (
                  <td key={group}>
                    <span class="med">{nameIn(group, row.names[index])}</span>
                  </td>
                ))}
                <Figures slots={row} counts={counts} />
              </tr>
            ))}
          </tbody>
          {by.length > 0 && (
            <tfoot class="b">
              <tr>
                <td colSpan={by.length}>{w.total}</td>
                <Figures slots={total} counts={counts} />
              </tr>
            </tfoot>
          )}
        </table>
      </div>
      <Pager total={groupCount} />
    </>
  );
}

function Figures({ slots, counts }: { slots: LedgerGroup; counts: readonly Count[] }) {
  const colour = (count: Count) => (slots[count] === 0 ? "faint" : isBad(count) ? "bad" : "");
  return (
    <>
      {counts.map((count) => (
        <td key={count} class={`${look(count)} ${colour(count)}`}>
          {number(slots[count])}
        </td>
      ))}
      <td class="num nowrap">{percentText(slots.successPercent)}</td>
    </>
  );
}
