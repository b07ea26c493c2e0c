import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Billing, type Run } from "../../api/generated/billing_pb";
import { at } from "../../browser/places";
import { period } from "../../format/days";
import { number, total } from "../../format/number";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { Head } from "../../parts/Head";
import { NewRun } from "./Drafting";
import { RUNS } from "./example";
import { RunState, money } from "./Totals";
import { w } from "./words";

const EVERY_MS = 10_000;

export function Runs() {
  const runs = useAnswer((options) => api.billing.listRuns({}, options), [], EVERY_MS);
  const [isDrafting, setDrafting] = useState(false);
  const toTariffs = (
    <a class="btn" href={at.billing("tariffs")}>
      {w.tariffs}
    </a>
  );
  return (
    <>
      <Head title={w.title} answer={w.runsText} acts={[Billing.method.draftRun]}>
        <Act call={Billing.method.draftRun} look="main" onClick={() => setDrafting(true)}>
          {w.draftRun}
        </Act>
      </Head>
      <Answered of={runs} example={RUNS}>
        {({ runs }) =>
          runs.length > 0 ? (
            <RunTable runs={runs} />
          ) : (
            <Blank title={w.noRuns} next={toTariffs}>
              {w.noRunsText}
            </Blank>
          )
        }
      </Answered>
      {isDrafting && <NewRun onClose={() => setDrafting(false)} />}
    </>
  );
}

function RunTable({ runs }: { runs: readonly Run[] }) {
  return (
    <div class="scroll live">
      <table class="tbl stacked" data-list>
        <thead>
          <tr>
            <th>{w.run}</th>
            <th class="from-770">{w.meters}</th>
            <th>{w.state}</th>
            <th class="num from-600">{w.heldRows}</th>
            <th class="num from-600">{w.problems}</th>
            <th class="num from-850">{w.statements}</th>
            <th class="num from-850">
              {w.heat} <span class="u">kWh</span>
            </th>
            <th class="num">{w.amount}</th>
          </tr>
        </thead>
        <tbody>
          {runs.map((run) => {
            const totals = run.state === "draft" || run.state === "issued" ? run.totals : undefined;
            const open = (count?: number) => <td class={`num from-600 ${count ? "warn b" : "faint"}`}>{count === undefined ? "–" : number(count)}</td>;
            return (
              <tr key={run.id} data-href={at.run(run.id)}>
                <td>
                  <a class="med" href={at.run(run.id)}>
                    {w.runName(run.id)}
                  </a>
                  <span class="under">{period(run)}</span>
                </td>
                <td class={`from-770 ${run.selector ? "mono" : "dim"}`}>{run.selector || w.allMeters}</td>
                <td class="billing-run-state">
                  <RunState run={run} />
                  {run.corrects > 0 && <span class="under">{w.corrects(run.corrects)}</span>}
                  {run.correctedBy > 0 && <span class="under">{w.correctedBy(run.correctedBy)}</span>}
                </td>
                {open(totals?.held)}
                {open(totals?.problems)}
                <td class="num from-850">{totals ? number(totals.statements) : "–"}</td>
                <td class="num from-850">{total(totals?.heatKwh ?? "", "kWh")}</td>
                <td class="num b">{money(totals?.amounts)}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}
