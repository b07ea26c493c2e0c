import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Billing, type Run } from "../../api/generated/billing_pb";
import { at } from "../../browser/places";
import { period } from "../../format/days";
import { money, number, total } from "../../format/number";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { Head } from "../../parts/Head";
import { selectorText } from "../../parts/PlacePicker";
import { byAmount, type SortKeys, sortedBy } from "../../parts/SortHeading";
import { stakeText } from "../../parts/stake";
import { openDoubts } from "./Doubts";
import { NewRun } from "./Drafting";
import { RUNS } from "./example";
import { type Column, List, withUnit } from "./List";
import { useOutdated } from "./outdated";
import { RunState } from "./Totals";
import { stateName, w } from "./words";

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

const totalsOf = (run: Run) => (run.state === "draft" || run.state === "issued" ? run.totals : undefined);

const KEYS: SortKeys<Run> = {
  run: ({ id }) => id,
  period: ({ from, to }) => `${from} ${to}`,
  meters: ({ selector }) => selectorText(selector) || w.allMeters,
  state: ({ state }) => stateName(state),
  held: (run) => totalsOf(run)?.held,
  problems: (run) => totalsOf(run)?.problems,
  statements: (run) => totalsOf(run)?.statements,
  heat: (run) => byAmount(totalsOf(run)?.heatKwh),
  amount: (run) => byAmount(Object.values(totalsOf(run)?.amounts ?? {})[0]),
};

function RunTable({ runs }: { runs: readonly Run[] }) {
  const outdatedRuns = useOutdated(runs);
  const columns: Column[] = [
    ["run", w.run],
    ["period", w.period],
    ["meters", w.meters, "from-770"],
    ["state", w.state],
    ["held", w.heldRows, "num from-600"],
    ["problems", w.problems, "num from-600"],
    ["statements", w.statements, "num from-850"],
    ["heat", withUnit(w.heat, "kWh"), "num from-850"],
    ["amount", w.amount, "num"],
  ];
  return (
    <div class="billing-top live">
      <List columns={columns} usual="-run" leads>
        {sortedBy(runs, KEYS).map((run) => {
          const totals = totalsOf(run);
          const outdated = outdatedRuns.get(run.id);
          const doubts = run.state === "draft" ? openDoubts(run) : 0;
          const open = (count?: number) => <td class={`num from-600 ${count ? "warn b" : "faint"}`}>{count === undefined ? "–" : number(count)}</td>;
          return (
            <tr key={run.id} data-href={at.run(run.id)}>
              <td>
                <a class="med" href={at.run(run.id)}>
                  {w.runName(run.id)}
                </a>
              </td>
              <td class="billing-run-period">{period(run)}</td>
              <td class={`from-770 ${run.selector ? "" : "dim"}`}>{selectorText(run.selector) || w.allMeters}</td>
              <td class="billing-run-state">
                <RunState run={run} />
                {run.corrects > 0 && <span class="under">{w.corrects(run.corrects)}</span>}
                {run.correctedBy > 0 && <span class="under">{w.correctedBy(run.correctedBy)}</span>}
                {doubts > 0 && <span class="under warn">{w.doubtsLeft(doubts)}</span>}
                {outdated && <span class="under warn">{w.outdated(stakeText(outdated))}</span>}
              </td>
              {open(totals?.held)}
              {open(totals?.problems)}
              <td class="num from-850">{totals ? number(totals.statements) : "–"}</td>
              <td class="num from-850">{total(totals?.heatKwh ?? "", "kWh")}</td>
              <td class="num b">{money(totals?.amounts)}</td>
            </tr>
          );
        })}
      </List>
    </div>
  );
}
