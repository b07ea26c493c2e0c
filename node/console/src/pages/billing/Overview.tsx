// How a run opens: what is left to do, whether its heat adds up, and which statements changed most.
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Balance, Run, RunTotals } from "../../api/generated/billing_pb";
import { at } from "../../browser/places";
import { counterName } from "../../codes/bills";
import { dayText } from "../../format/calendar";
import { dayBefore } from "../../format/days";
import { decimal, price, total } from "../../format/number";
import { words } from "../../language/words";
import { Answered } from "../../parts/Answered";
import { type Kind, Mark } from "../../parts/Mark";
import { AMOUNTS } from "./Balances";
import { CHANGED_MOST, comparedText } from "./Compared";
import { Doubts, openDoubts } from "./Doubts";
import { STATEMENTS } from "./example";
import { StatementTable } from "./Statements";
import { w } from "./words";

const MOST_CHANGED = 8;
const notes = words({
  leftOut: [
    "Days that another run has billed are left out, first:",
    "已由其他批次出账的日期已略去，首个为：",
    "Tage, die ein anderer Lauf abgerechnet hat, sind ausgelassen, zuerst:",
  ],
  toRun: ["That run", "查看该批次", "Zu diesem Lauf"],
});

export function Overview({ run, isRefused, onChange }: { run: Run; isRefused: boolean; onChange: () => void }) {
  const balances = run.totals?.balances ?? [];
  return (
    <div class="billing-overview live">
      {run.state === "draft" && <ToDo run={run} isRefused={isRefused} />}
      <Doubts run={run} onChange={onChange} />
      {balances.length > 0 && (
        <section>
          <Title text={w.reconciliation} link={w.byBuilding} href={at.run(run.id, { show: "balance" })} />
          {balances.map((balance) => (
            <Equation key={balance.counter} balance={balance} isNamed={balances.length > 1} />
          ))}
          {Object.keys(run.totals?.amounts ?? {}).map((currency) => (
            <MoneyEquation key={currency} totals={run.totals!} currency={currency} />
          ))}
        </section>
      )}
      <ChangedMost run={run} />
    </div>
  );
}

function Title({ text, link, href }: { text: string; link?: string; href?: string }) {
  return (
    <div class="row wrap billing-title">
      <h2 class="h2">{text}</h2>
      {link && (
        <a class="link small dim" href={href}>
          {link}
        </a>
      )}
    </div>
  );
}

function ToDo({ run, isRefused }: { run: Run; isRefused: boolean }) {
  const { held = 0, problems = 0, carried = 0, firstBills = 0, amounts = {} } = run.totals ?? {};
  const doubts = openDoubts(run);
  const issuers = useAnswer((options) => api.delivery.listIssuers({}, options), []).value?.issuers;
  const step = (kind: Kind, text: string, link?: string, href?: string) => (
    <li>
      <Mark kind={kind} />
      <span>
        {text}{" "}
        {link && (
          <a class="link" href={href}>
            {link}
          </a>
        )}
      </span>
    </li>
  );
  return (
    <section>
      <Title text={w.beforeIssue} />
      <ul class="billing-to-do">
        {held > 0 && step("late", w.heldLeft(held), w.toReview, at.run(run.id, { show: "review" }))}
        {problems > 0 && step("miss", w.problemsLeft(problems), w.toProblems, at.run(run.id, { show: "problems" }))}
        {doubts > 0 && step("late", w.doubtsLeft(doubts))}
        {isRefused && step("late", w.refusedAbove)}
        {held + problems + doubts === 0 && !isRefused && step("sure", w.nothingLeft)}
        {run.totals?.leftOut.map((issued) =>
          step("open", `${notes.leftOut} ${dayText(issued.from)} – ${dayText(dayBefore(issued.to))}, ${issued.path}`, notes.toRun, at.run(issued.run)),
        )}
        {carried > 0 && step("open", w.carried(carried))}
        {firstBills > 0 && step("open", w.firstBills(firstBills), w.statements, at.run(run.id, { show: "statements" }))}
        {Object.keys(amounts).length === 0 && step("open", w.noMoney, w.tariffs, at.billing("tariffs"))}
        {issuers?.length === 0 && step("open", w.noIssuer, w.issuers, at.billing("issuers"))}
      </ul>
    </section>
  );
}

function Equation({ balance, isNamed }: { balance: Balance; isNamed: boolean }) {
  return (
    <>
      {isNamed && <h3 class="small med ask">{counterName(balance.counter)}</h3>}
      <p class="billing-equation">
        {AMOUNTS.map(([amount], index) => (
          <span key={amount}>
            <i>{["", "="][index] ?? "+"}</i>
            <span class="small dim">{w[amount]}</span>
            <b class={amount === "notBilledKwh" && Number(balance[amount]) ? "warn" : undefined}>
              {decimal(balance[amount])}
              <span class="u">kWh</span>
            </b>
          </span>
        ))}
      </p>
      {Number(balance.repeatedKwh) > 0 && <p class="small warn">{w.repeated(total(balance.repeatedKwh, "kWh"))}</p>}
    </>
  );
}

function MoneyEquation({ totals, currency }: { totals: RunTotals; currency: string }) {
  const terms = [
    ["", w.amount, totals.amounts],
    ["=", w.tenants, totals.accountAmounts],
    ["+", w.vacantKwh, totals.vacantAmounts],
    ["", w.advances, totals.advances],
  ] as const;
  // A run that an earlier release has calculated lacks the parts.
  if (!totals.accountAmounts[currency] && !totals.vacantAmounts[currency]) return null;
  return (
    <p class="billing-equation ask">
      {terms.map(([sign, name, amounts]) => (
        <span key={name}>
          <i>{sign}</i>
          <span class="small dim">{name}</span>
          <b>
            {price(amounts[currency] ?? "0")}
            <span class="u">{currency}</span>
          </b>
        </span>
      ))}
    </p>
  );
}

function ChangedMost({ run }: { run: Run }) {
  const request = { run: run.id, sort: CHANGED_MOST, limit: MOST_CHANGED };
  const answer = useAnswer((options) => api.billing.listStatements(request, options), [run.version]);
  const hasEarlier = Boolean(answer.value?.earlier);
  const all = at.run(run.id, { show: "statements", sort: hasEarlier ? CHANGED_MOST : "-kwh-per-m2" });
  return (
    <section>
      <Title text={w.changedMost} link={answer.value && (hasEarlier ? w.allStatements : w.byKwhPerM2)} href={all} />
      <Answered of={current(answer)} example={STATEMENTS}>
        {(reply) =>
          reply.earlier ? (
            <div class="stack">
              <p class="small dim">{comparedText(reply.earlier, CHANGED_MOST)}</p>
              <StatementTable run={run} reply={reply} isExcerpt />
            </div>
          ) : (
            <p class="dim">{w.noEarlier}</p>
          )
        }
      </Answered>
    </section>
  );
}
