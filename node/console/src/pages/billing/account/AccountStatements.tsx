// The statements of one account in all runs. Each leads to its explanation.
import { api } from "../../../api/client";
import { Billing } from "../../../api/generated/billing_pb";
import type { StatementOfRun } from "../../../api/generated/delivery_pb";
import { at } from "../../../browser/places";
import { knownHeat } from "../../../codes/bills";
import { period } from "../../../format/days";
import { decimal, signed, total } from "../../../format/number";
import { Act } from "../../../parts/Act";
import { pathText } from "../../../parts/placeNames";
import { byAmount, type SortKeys, sortedBy } from "../../../parts/SortHeading";
import { useDownload } from "../../../parts/useDownload";
import { w as explain } from "../explain/words";
import { Buttons, List, withUnit } from "../List";
import { RunState } from "../Totals";
import { w as billing } from "../words";
import { w } from "./words";

const KEYS: SortKeys<StatementOfRun> = {
  period: ({ statement }) => statement?.from,
  run: ({ run }) => run?.id,
  heat: ({ statement }) => byAmount(statement?.heatKwh),
  total: ({ statement }) => byAmount(statement?.total),
  advances: ({ statement }) => byAmount(statement?.advances),
  balance: ({ statement }) => byAmount(statement?.balance),
};

/** With `hasHomes`, each says which of them it is for. */
export function AccountStatements({ statements, hasHomes }: { statements: readonly StatementOfRun[]; hasHomes: boolean }) {
  const { download, line } = useDownload();
  const row = ({ run, statement }: StatementOfRun) => {
    if (!run || !statement) return null;
    const { key, number, currency } = statement;
    const href = at.explain({ run: String(run.id), statement: key });
    const save = () =>
      download(`statement-${number || run.id}`, "pdf", (options) => api.billing.exportRun({ run: run.id, format: "pdf", statement: key }, options));
    const money = (amount: string, heading: string, look = "") => (
      <td class={`num nowrap billing-named ${look}`}>
        <span class="on-phone dim">{heading}</span>
        <span>
          {decimal(amount)}
          {amount && <span class="u">{currency}</span>}
        </span>
      </td>
    );
    return (
      <tr key={`${run.id} ${key}`} data-href={href} class={run.correctedBy ? "dim" : undefined}>
        <td class="own">
          <a class="med" href={href}>
            {period(statement)}
          </a>
          <span class="under">{[number, hasHomes && pathText(statement)].filter(Boolean).join(" · ")}</span>
        </td>
        <td class="grows">
          <a class="link" href={at.run(run.id)}>
            {billing.runName(run.id)}
          </a>{" "}
          <RunState run={run} />
          {run.correctedBy > 0 && <span class="under">{billing.correctedBy(run.correctedBy)}</span>}
          {run.corrects > 0 && (
            <span class="under">
              {billing.corrects(run.corrects)}
              {statement.changed && `: ${signed(statement.balanceDifference)} ${currency}`}
            </span>
          )}
        </td>
        <td class="num">
          {total(knownHeat(statement), "kWh")}
          <span class="u on-phone">kWh</span>
        </td>
        {money(statement.total, explain.total)}
        {money(statement.advances, explain.advances)}
        {money(statement.balance, explain.balance, "b")}
        <Buttons>
          <a class="btn bare" href={href}>
            {w.explain}
          </a>
          <Act call={Billing.method.exportRun} look="bare" onClick={save}>
            PDF
          </Act>
        </Buttons>
      </tr>
    );
  };
  return (
    <>
      <List
        columns={[
          ["period", billing.period],
          ["run", billing.run],
          ["heat", withUnit(billing.heat, "kWh"), "num"],
          ["total", explain.total, "num"],
          ["advances", explain.advances, "num"],
          ["balance", explain.balance, "num"],
        ]}
        usual="-period"
      >
        {sortedBy(statements, KEYS).map(row)}
      </List>
      {line}
    </>
  );
}
