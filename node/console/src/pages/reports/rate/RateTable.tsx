// A page of the ledger's groups, and the total of all pages.
import type { LedgerGroup } from "../../../api/generated/admin_pb";
import { number, percent } from "../../../format/number";
import { askedPage, Pager } from "../../../parts/Pager";
import { closedSlots, readSlots } from "../../../parts/readRate";
import { SortHeading } from "../../../parts/SortHeading";
import { COUNTS, type Count } from "./columns";
import { groupTitles, nameIn } from "./groups";
import { w } from "./words";

/** A period that is over has none of these, and gets no columns for them. */
const RARE: readonly Count[] = ["waiting", "open", "unaccounted"];
const isBad = (count: Count): boolean => count === "missed" || count === "unaccounted";
const look = (count: Count): string => (isBad(count) ? "num" : "num wide");

export function RateTable({ rows, total, by }: { rows: readonly LedgerGroup[]; total: LedgerGroup; by: readonly string[] }) {
  const { offset, limit } = askedPage();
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
                <SortHeading key={count} by={count} class={look(count)}>
                  {w[count]}
                </SortHeading>
              ))}
              <SortHeading by="rate" class="num">
                {w.rate}
              </SortHeading>
            </tr>
          </thead>
          <tbody>
            {rows.slice(offset, offset + limit).map((row) => (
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
      <Pager total={rows.length} />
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
      <td class="num nowrap">{percent(readSlots(slots), closedSlots(slots))}</td>
    </>
  );
}
