// The statements of a run: all, those with a problem, or those that differ from the corrected run.
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Run, Statement } from "../../api/generated/billing_pb";
import { at } from "../../browser/places";
import { remarksText } from "../../codes/bills";
import { period } from "../../format/days";
import { decimal, roundedTotal, signed, total } from "../../format/number";
import { Answered } from "../../parts/Answered";
import { Status } from "../../parts/BillRows";
import { STATEMENTS } from "./example";
import { Find, Pager, wanted } from "./Paged";
import { w } from "./words";

export function Statements({ run, only }: { run: Run; only: "" | "problems" | "changed" }) {
  const request = { run: run.id, only, ...wanted() };
  const statements = useAnswer((options) => api.billing.listStatements(request, options), [JSON.stringify(request), run.version]);
  const nothing = request.search || !only ? w.nothingFound : only === "problems" ? w.noProblems : w.noChanges;
  return (
    <section class="stack live">
      <div class="row wrap">
        <Find label={w.findStatement} />
        {only === "problems" && Boolean(run.totals?.problems) && (
          <p class="row wrap small dim">
            {w.mendProblems}
            {(["tariffs", "households"] as const).map((tab) => (
              <a key={tab} class="link" href={at.billing(tab)}>
                {w[tab]}
              </a>
            ))}
          </p>
        )}
      </div>
      <Answered of={current(statements)} example={STATEMENTS}>
        {({ statements, total }) => (
          <>
            {total === 0 ? <p class="dim">{nothing}</p> : <StatementTable run={run} statements={statements} />}
            <Pager total={total} />
          </>
        )}
      </Answered>
    </section>
  );
}

function StatementTable({ run, statements }: { run: Run; statements: readonly Statement[] }) {
  const isCorrection = run.corrects > 0;
  return (
    <div class="scroll">
      <table class="tbl stacked" data-list>
        <thead>
          <tr>
            <th>{w.home}</th>
            <th class="wide">{w.account}</th>
            <th class="num from-770">
              {w.heat} <span class="u">kWh</span>
            </th>
            {isCorrection && <th class="num from-850">{w.before}</th>}
            <th class="num">{w.amount}</th>
            {isCorrection && <th class="num">{w.difference}</th>}
            <th class="bill-remark">{w.status}</th>
          </tr>
        </thead>
        <tbody>
          {statements.map((statement) => {
            const { key, path, account, name, changed, problems } = statement;
            const href = at.explain({ run: String(run.id), statement: key });
            return (
              <tr key={key} data-href={href}>
                <td>
                  <a class="med billing-path" href={href}>
                    {path || key}
                  </a>
                  <span class="under on-phone">
                    {account} {name}
                  </span>
                  {(statement.from !== run.from || statement.to !== run.to) && <span class="under">{period(statement)}</span>}
                </td>
                <td class="wide">
                  {account || <span class="faint">{w.noAccount}</span>}
                  <span class="under">{name}</span>
                </td>
                <td class="num from-770">{total(statement.heatKwh, "kWh")}</td>
                {isCorrection && <td class="num from-850 dim">{decimal(statement.previousAmount)}</td>}
                <td class="num nowrap">
                  <b class="b">{decimal(statement.amount)}</b>
                  <span class="u">{statement.currency}</span>
                </td>
                {isCorrection && (
                  <td class="num nowrap">
                    {changed ? <b class="b">{signed(statement.difference)}</b> : "–"}
                    {changed && <span class="under">{signed(roundedTotal(statement.heatDifferenceKwh, "kWh"))} kWh</span>}
                  </td>
                )}
                <td class="own">
                  <Status status={statement.status} />
                  {problems.length > 0 && <p class="tiny bad">{remarksText(problems)}</p>}
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}
