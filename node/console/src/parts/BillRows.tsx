// The rows of a bill or of a billing run. Each amount leads to its explanation.
import "./billRows.css";
import type { BillRemark, BillRow } from "../api/generated/admin_pb";
import { counterName, reasonsText, statusName, unitName } from "../codes/bills";
import { period } from "../format/days";
import { decimal } from "../format/number";
import { when } from "../format/time";
import { words } from "../language/words";
import { type Kind, Say } from "./Mark";

const w = words({
  meter: ["Meter", "热表", "Zähler"],
  account: ["Account", "户号", "Konto"],
  begin: ["Start", "期初读数", "Anfangsstand"],
  end: ["End", "期末读数", "Endstand"],
  before: ["Before", "更正前", "Bisher"],
  used: ["Used", "用量", "Verbrauch"],
  status: ["Status", "状态", "Status"],
});

const MARKS: Readonly<Record<string, Kind>> = { measured: "ok", manual: "sure", estimated: "fill", held: "late" };

export function Status({ status, remarks = [] }: { status: string; remarks?: readonly BillRemark[] }) {
  const reasons = reasonsText(remarks);
  return (
    <span class="bill-status">
      {status && <Say kind={MARKS[status] ?? "open"}>{statusName(status)}</Say>}
      {reasons && <span class="why-so">{reasons}</span>}
    </span>
  );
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
}

export function BillRows({ rows, whole, explained, previous }: Props) {
  const isMixed = rows.some((row) => row.counter !== rows[0]?.counter);
  return (
    <div class="scroll">
      <table class="tbl stacked" data-list>
        <thead>
          <tr>
            <th>{w.meter}</th>
            <th class="wide">{w.account}</th>
            <th class="num from-850">{w.begin}</th>
            <th class="num from-850">{w.end}</th>
            {previous && <th class="num">{w.before}</th>}
            <th class="num">{w.used}</th>
            <th class="bill-remark">{w.status}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={rowKey(row)} data-href={explained(row)}>
              <td>
                <a class="med" href={explained(row)}>
                  {row.meter}
                </a>
                <span class="under">{row.path}</span>
                <span class="under on-phone">{row.account}</span>
                {(row.from !== whole.from || row.to !== whole.to) && <span class="under">{period(row)}</span>}
              </td>
              <td class="wide">{row.account}</td>
              <td class="num from-850">
                {decimal(row.beginInUnit)}
                <span class="under nowrap">{when(row.beginAt)}</span>
              </td>
              <td class="num from-850">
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
              <td class="own">
                <Status status={row.status} remarks={row.remarks} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
