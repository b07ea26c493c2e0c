// The statements of a run: all, those with a problem, or those that differ from the corrected run.
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { ListStatementsReply, Run } from "../../api/generated/billing_pb";
import { at } from "../../browser/places";
import { knownHeat, remarksText } from "../../codes/bills";
import { period } from "../../format/days";
import { decimal, number, roundedTotal, signed, total } from "../../format/number";
import { AccountLink } from "../../parts/AccountLinks";
import { Answered } from "../../parts/Answered";
import { changeText, Status } from "../../parts/BillRows";
import { Pager } from "../../parts/Pager";
import { pathText } from "../../parts/placeNames";
import { Compared } from "./Compared";
import { STATEMENTS } from "./example";
import { type Column, List, withUnit } from "./List";
import { Find } from "../../parts/Find";
import { wanted } from "./Paged";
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
            {(["tariffs", "households", "costs"] as const).map((tab) => (
              <a key={tab} class="link" href={at.billing(tab)}>
                {w[tab]}
              </a>
            ))}
          </p>
        )}
      </div>
      <Answered of={current(statements)} example={STATEMENTS}>
        {(reply) => (
          <>
            {reply.total > 0 && <Compared earlier={reply.earlier} />}
            {reply.total === 0 ? <p class="dim">{nothing}</p> : <StatementTable run={run} reply={reply} />}
            <Pager total={reply.total} />
          </>
        )}
      </Answered>
    </section>
  );
}

/** An excerpt keeps its order. */
export function StatementTable({ run, reply: { statements, comparisons, earlier }, isExcerpt }: { run: Run; reply: ListStatementsReply; isExcerpt?: boolean }) {
  const isCorrection = run.corrects > 0;
  const columns: (Column | false)[] = [
    ["place", w.home],
    ["account", w.account, "wide"],
    ["name", w.holder, "from-1100"],
    ["heat", withUnit(w.heat, "kWh"), "num"],
    ["kwh-per-m2", "kWh/m²", "num"],
    Boolean(earlier) && ["earlier", withUnit(w.earlier, "kWh"), "num from-850"],
    Boolean(earlier) && ["change", w.change, "num"],
    isCorrection && ["previous", w.before, "num from-1100"],
    ["amount", w.amount, "num"],
    isCorrection && ["difference", w.difference, "num"],
    ["status", w.status, "bill-remark"],
  ];
  return (
    <List columns={columns.map((column) => column && (isExcerpt ? ["", column[1], column[2]] : column))} usual="place" leads>
      {statements.map((statement, index) => {
        const { key, account, name, changed, problems, doubts, firstBilledMeters } = statement;
        const { earlier: before = "", change, kwhPerM2 } = comparisons[index] ?? {};
        const href = at.explain({ run: String(run.id), statement: key });
        const holder = account ? <AccountLink account={account} /> : <span class="faint">{w.noAccount}</span>;
        return (
          <tr key={key} data-href={href}>
            <td class="own">
              <a class="med billing-path" href={href}>
                {pathText(statement) || key}
              </a>
              <span class="under on-phone">
                {holder} {name}
              </span>
              {(statement.from !== run.from || statement.to !== run.to) && <span class="under">{period(statement)}</span>}
            </td>
            <td class="wide nowrap">{holder}</td>
            <td class="from-1100">{name}</td>
            <td class="num">
              {total(knownHeat(statement), "kWh")}
              <span class="u on-phone">kWh</span>
            </td>
            <td class="num">
              {kwhPerM2 === undefined || !knownHeat(statement) ? "–" : number(kwhPerM2, 1)}
              <span class="u on-phone">kWh/m²</span>
            </td>
            {earlier && <td class="num from-850 dim">{total(before, "kWh")}</td>}
            {earlier && <td class="num nowrap">{changeText(change)}</td>}
            {isCorrection && <td class="num from-1100 dim">{decimal(statement.previousAmount)}</td>}
            <td class="num nowrap billing-last">
              <b class="b">{decimal(statement.amount)}</b>
              <span class="u">{statement.currency}</span>
              {statement.total && statement.total !== statement.amount && <span class="under">{w.withTax(decimal(statement.total))}</span>}
            </td>
            {isCorrection && (
              <td class="num nowrap">
                {changed ? <b class="b">{signed(statement.balanceDifference)}</b> : "–"}
                {changed && statement.balanceDifference !== statement.difference && <span class="under">{w.ofCharges(signed(statement.difference))}</span>}
                {changed && knownHeat(statement) && <span class="under">{signed(roundedTotal(statement.heatDifferenceKwh, "kWh"))} kWh</span>}
              </td>
            )}
            <td class="own">
              <Status status={statement.status} />
              {problems.length > 0 && <p class="tiny bad">{remarksText(problems)}</p>}
              {run.state === "draft" && doubts.length > 0 && <p class="tiny warn">{remarksText(doubts)}</p>}
              {run.state === "draft" && firstBilledMeters.length > 0 && <p class="tiny dim">{w.firstBill(firstBilledMeters.join(", "))}</p>}
            </td>
          </tr>
        );
      })}
    </List>
  );
}
