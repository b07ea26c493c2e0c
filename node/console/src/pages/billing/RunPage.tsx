// One run: its totals, what keeps it from being issued, and its statements and rows.
import { useState } from "preact/hooks";
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Run } from "../../api/generated/billing_pb";
import { asked } from "../../browser/address";
import { at } from "../../browser/places";
import { rowText } from "../../codes/rows";
import { period } from "../../format/days";
import { when } from "../../format/time";
import { Answered } from "../../parts/Answered";
import { Head } from "../../parts/Head";
import { selectorText } from "../../parts/PlacePicker";
import { stakeText } from "../../parts/stake";
import { Balances } from "./Balances";
import { openDoubts } from "./Doubts";
import { RUN } from "./example";
import { Overview } from "./Overview";
import { useOutdated } from "./outdated";
import { Review } from "./Review";
import { RunActs } from "./RunActs";
import { RunRows } from "./RunRows";
import { Statements } from "./Statements";
import { RunState, Totals } from "./Totals";
import { w } from "./words";

const EVERY_MS = 5_000;
const CHECK_EVERY_MS = 30_000;

interface Props {
  run: Run;
  onChange: () => void;
}

export function RunPage({ id }: { id: number }) {
  const run = useAnswer((options) => api.billing.getRun({ run: id }, options), [id], EVERY_MS);
  return (
    <Answered of={run} example={{ ...RUN, id }}>
      {(known) => <Known run={known} onChange={run.again} />}
    </Answered>
  );
}

/** What keeps a draft from being issued, beyond what its totals show. The dialog asks about days that a lost run had billed. */
function useRefusal({ id, state, version }: Run): string | undefined {
  const check = async (options: { signal: AbortSignal }) =>
    state === "draft" ? { version, refusal: (await api.billing.checkRun({ run: id, billAgain: true }, options)).refusal } : undefined;
  const checked = current(useAnswer(check, [id, state, version], CHECK_EVERY_MS)).value;
  const refusal = state === "draft" && checked?.version === version ? checked.refusal : undefined;
  return refusal && !["run-not-reviewed", "run-doubted"].includes(refusal.code) ? rowText(refusal) : undefined;
}

function Known({ run, onChange }: Props) {
  const refusal = useRefusal(run);
  const outdated = useOutdated([run], run.id).get(run.id);
  const other = (id: number, text: string) =>
    id > 0 && (
      <a class="link" href={at.run(id)}>
        {text}
      </a>
    );
  return (
    <>
      <nav class="crumbs" aria-label={w.title}>
        <a href={at.billing()}>{w.title}</a>
      </nav>
      <Head title={w.runName(run.id)} answer={`${period(run)} · ${selectorText(run.selector) || w.allMeters}`}>
        {run.state === "issued" && (
          <a class="btn" href={at.mailing(String(run.id))}>
            {w.toMail}
          </a>
        )}
        <RunActs run={run} refusal={refusal} onChange={onChange} />
      </Head>
      <p class="row wrap small dim billing-state">
        <RunState run={run} />
        {run.state === "issued" ? w.issued(run.issuedBy, when(run.issuedAt)) : w.drafted(run.draftedBy, when(run.draftedAt))}
        {other(run.corrects, w.corrects(run.corrects))}
        {other(run.correctedBy, w.correctedBy(run.correctedBy))}
      </p>
      {refusal && <p class="note late ask billing-note">{w.notIssuable(refusal)}</p>}
      {outdated && (
        <p class="note late ask billing-note">
          {w.outdated(stakeText(outdated))}. {outdated.needsCorrection ? w.needsCorrection : w.isCarried}
        </p>
      )}
      {run.state === "drafting" && <p class="note late ask billing-note">{w.unfinished}</p>}
      {run.state === "discarded" && <p class="note ask billing-note">{w.discarded}</p>}
      {(run.state === "draft" || run.state === "issued") && (
        <>
          <Totals run={run} />
          <Lists key={run.state} run={run} isRefused={Boolean(refusal)} onChange={onChange} />
        </>
      )}
    </>
  );
}

type Shown = "overview" | "review" | "problems" | "changed" | "statements" | "rows" | "balance";

function Lists({ run, isRefused, onChange }: Props & { isRefused: boolean }) {
  const { held = 0, problems = 0, changed = 0 } = run.totals ?? {};
  // A correction that needs no more work is about its differences. The view stays while the run changes.
  const [first] = useState<Shown>(run.corrects && held + problems + openDoubts(run) === 0 ? "changed" : "overview");
  const tabs: [Shown, string, boolean][] = [
    ["overview", w.overview, true],
    ["review", w.reviewTab(held), run.state === "draft"],
    ["problems", w.problemsTab(problems), run.state === "draft"],
    ["changed", w.changesTab(changed), run.corrects > 0],
    ["statements", w.statements, true],
    ["rows", w.rows, true],
    ["balance", w.balance, Boolean(run.totals?.balances.length)],
  ];
  const offered = tabs.filter(([, , isOffered]) => isOffered);
  const shown = offered.find(([tab]) => tab === asked<string>("show", ""))?.[0] ?? first;
  return (
    <>
      <nav class="seg billing-tabs" aria-label={w.shown}>
        {offered.map(([tab, text]) => (
          <a key={tab} href={at.run(run.id, { show: tab })} aria-current={tab === shown ? "true" : undefined}>
            {text}
          </a>
        ))}
      </nav>
      {shown === "overview" && <Overview run={run} isRefused={isRefused} onChange={onChange} />}
      {shown === "review" && <Review run={run} onChange={onChange} />}
      {shown === "rows" && <RunRows run={run} />}
      {shown === "balance" && <Balances run={run} />}
      {(shown === "statements" || shown === "problems" || shown === "changed") && (
        <Statements key={shown} run={run} only={shown === "statements" ? "" : shown} />
      )}
    </>
  );
}
