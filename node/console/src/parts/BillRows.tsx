// The rows of a bill or of a billing run. Each amount leads to its explanation.
import "./billRows.css";
import type { BillRow } from "../api/generated/admin_pb";
import type { Comparison } from "../api/generated/billing_pb";
import { counterName, reasonsText, rowStatusName, statusName, unitName } from "../codes/bills";
import { period } from "../format/days";
import { decimal, number } from "../format/number";
import { when } from "../format/time";
import { words } from "../language/words";
import { AccountLink } from "./AccountLinks";
import { type Kind, Say } from "./Mark";
import { pathText } from "./placeNames";
import { SortHeading } from "./SortHeading";

const w = words({
  meter: ["Meter", "热表", "Zähler"],
  account: ["Account", "户号", "Konto"],
  begin: ["Start", "期初读数", "Anfangsstand"],
  end: ["End", "期末读数", "Endstand"],
  before: ["Before", "更正前", "Bisher"],
  used: ["Used", "用量", "Verbrauch"],
  place: ["Place", "位置", "Ort"],
  earlier: ["Period before", "上期", "Vorperiode"],
  change: ["Change", "变化", "Änderung"],
  status: ["Status", "状态", "Status"],
});

const MARKS: Readonly<Record<string, Kind>> = { measured: "ok", manual: "sure", estimated: "fill", held: "late" };

/** Of a statement, or with `remarks` of a row. */
export function Status({ status, remarks }: { status: string; remarks?: BillRow["remarks"] }) {
  if (!status) return null;
  return (
    <span class="bill-status">
      <Say kind={MARKS[status] ?? "open"}>{remarks ? rowStatusName({ status, remarks }) : statusName(status)}</Say>
    </span>
  );
}

/** `+12 %` of 0.12 */
export function changeText(change?: number): string {
  if (change === undefined) return "–";
  const percent = Math.round(100 * change) || 0;
  return `${percent > 0 ? "+" : ""}${number(percent)}\u00a0%`;
}

/** What identifies a row. */
export const rowKey = (row: BillRow): string => `${row.meterId}.${row.counter}.${row.part}`;

interface Props {
  rows: readonly BillRow[];
  /** The period of the bill: a row of a shorter one says so. */
  whole: { from: string; to: string };
  explained: (row: BillRow) => string;
  /** In a correction: the amounts of the corrected run, in the order of the rows. */
  previous?: readonly string[];
  /** With the period before, in the order of the rows. */
  comparisons?: readonly Comparison[];
}

export function BillRows({ rows, whole, explained, previous, comparisons }: Props) {
  const isMixed = rows.some((row) => row.counter !== rows[0]?.counter);
  const heading = (by: "meter" | "place" | "account" | "begin" | "end" | "earlier" | "change" | "used" | "status", look?: string) => (
    <SortHeading by={by} usual="place" class={look}>
      {w[by]}
    </SortHeading>
  );
  return (
    <div class="scroll">
      <table class="tbl stacked" data-list>
        <thead>
          <tr>
            {heading("meter")}
            {heading("place", "from-850")}
            {heading("account", "wide")}
            {heading("begin", "num from-1100")}
            {heading("end", "num from-1100")}
            {previous && (
              <SortHeading by="previous" class="num">
                {w.before}
              </SortHeading>
            )}
            {heading("used", "num")}
            {comparisons && heading("earlier", "num from-770")}
            {comparisons && heading("change", "num")}
            {heading("status", "bill-remark")}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={rowKey(row)} data-href={explained(row)}>
              <td>
                <a class="med" href={explained(row)}>
                  {row.meter}
                </a>
                <span class="under below-850">{pathText(row)}</span>
                <span class="under on-phone">{row.account && <AccountLink account={row.account} />}</span>
                {(row.from !== whole.from || row.to !== whole.to) && <span class="under">{period(row)}</span>}
              </td>
              <td class="from-850">{pathText(row)}</td>
              <td class="wide nowrap">{row.account && <AccountLink account={row.account} />}</td>
              <td class="num from-1100">
                {decimal(row.beginInUnit)}
                <span class="under nowrap">{when(row.beginAt)}</span>
              </td>
              <td class="num from-1100">
                {decimal(row.endInUnit)}
                <span class="under nowrap">{when(row.endAt)}</span>
              </td>
              {previous && (
                <td class="num dim">
                  {decimal(previous[index] ?? "")}
                  <span class="on-phone"> →</span>
                </td>
              )}
              <td class="num nowrap">
                <b class="b">{decimal(row.usedInUnit)}</b>
                <span class="u">{unitName(row.unit)}</span>
                {isMixed && <span class="under">{counterName(row.counter)}</span>}
              </td>
              {comparisons && <td class="num from-770 dim">{decimal(comparisons[index]?.earlier ?? "")}</td>}
              {comparisons && <td class="num nowrap">{changeText(comparisons[index]?.change)}</td>}
              <td class="own">
                <Status status={row.status} remarks={row.remarks} />
                <span class="why-so">{reasonsText(row.remarks)}</span>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
