// How a run opens: what is left to do, whether its heat adds up, and which statements changed most.
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Balance, Run } from "../../api/generated/billing_pb";
import { at } from "../../browser/places";
import { counterName } from "../../codes/bills";
import { decimal, total } from "../../format/number";
import { Answered } from "../../parts/Answered";
import { type Kind, Mark } from "../../parts/Mark";
import { AMOUNTS } from "./Balances";
import { CHANGED_MOST, comparedText } from "./Compared";
import { STATEMENTS } from "./example";
import { StatementTable } from "./Statements";
import { w } from "./words";

const MOST_CHANGED = 8;

export function Overview({ run }: { run: Run }) {
  const balances = run.totals?.balances ?? [];
  return (
    <div class="billing-overview live">
      {run.state === "draft" && <ToDo run={run} />}
      {balances.length > 0 && (
        <section>
          <Title text={w.reconciliation} link={w.byBuilding} href={at.run(run.id, { show: "balance" })} />
          {balances.map((balance) => (
            <Equation key={balance.counter} balance={balance} isNamed={balances.length > 1} />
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

function ToDo({ run }: { run: Run }) {
  const { held = 0, problems = 0, amounts = {} } = run.totals ?? {};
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
        {held + problems === 0 && step("sure", w.nothingLeft)}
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
