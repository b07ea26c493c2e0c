// What can be done with a run in its state.
import type { DescMethod } from "@bufbuild/protobuf";
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { Billing, type Run } from "../../api/generated/billing_pb";
import { period } from "../../format/days";
import { money, number, signed } from "../../format/number";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import type { Fact } from "../../parts/Facts";
import { openDoubts } from "./Doubts";
import { Downloads } from "./Downloads";
import { Drafting } from "./Drafting";
import { w } from "./words";

type What = "download" | "draftAgain" | "discard" | "issue" | "correct";

export function RunActs({ run, refusal, onChange }: { run: Run; refusal?: string; onChange: () => void }) {
  // The run as it was when the dialog opened: that version is the one that is shown and issued.
  const [open, setOpen] = useState<{ what: What; seen: Run }>();
  const close = () => {
    setOpen(undefined);
    onChange();
  };
  const button = (what: What, call: DescMethod, look?: "main", hindrance?: string) => (
    <Act call={call} look={look} hindrance={hindrance} onClick={() => setOpen({ what, seen: run })}>
      {w[what]}
    </Act>
  );
  const { id, state } = run;
  const { held = 0, problems = 0 } = run.totals ?? {};
  const doubts = openDoubts(run);
  const left = held + problems > 0 ? w.leftToDo(held, problems) : doubts > 0 ? w.doubtsLeft(doubts) : refusal;
  const isDraft = state === "draft" || state === "drafting";
  return (
    <>
      {(state === "draft" || state === "issued") && button("download", Billing.method.exportRun)}
      {isDraft && button("discard", Billing.method.discardRun)}
      {isDraft && button("draftAgain", Billing.method.draftRun)}
      {state === "draft" && button("issue", Billing.method.issueRun, left ? undefined : "main", left)}
      {state === "issued" && !run.correctedBy && button("correct", Billing.method.draftRun)}
      {open?.what === "download" && <Downloads run={id} onClose={close} />}
      {open?.what === "draftAgain" && <Drafting title={w.againTitle(id)} sub={w.againText} act={w.again} request={{ run: id }} onClose={close} />}
      {open?.what === "correct" && <Drafting title={w.correctTitle(id)} sub={w.correctText} act={w.draft} request={{ corrects: id }} onClose={close} />}
      {open?.what === "discard" && (
        <Ask
          title={w.discardTitle(id)}
          sub={w.discardText}
          leave={w.keepDraft}
          act={w.discardAct}
          isRisky
          onAct={(reason) => api.billing.discardRun({ run: id }, because(reason))}
          onClose={close}
        />
      )}
      {open?.what === "issue" && <IssueDialog run={open.seen} onClose={close} />}
    </>
  );
}

function IssueDialog({ run, onClose }: { run: Run; onClose: () => void }) {
  const issue = (billAgain: boolean) => (reason: string) => api.billing.issueRun({ run: run.id, version: run.version, billAgain }, because(reason));
  return (
    <Ask
      title={w.issueTitle(run.id)}
      sub={w.issueText}
      facts={facts(run)}
      leave={w.keepDraft}
      act={w.issueAct}
      onAct={issue(false)}
      anyway={["run-days-were-billed", "later-runs-may-exist"].map((after) => ({ after, consent: () => w.billAgain, act: w.billAgainAct, onAct: issue(true) }))}
      onClose={onClose}
    />
  );
}

function facts(run: Run): (Fact | undefined)[] {
  const { statements = 0, amounts, differences, balanceDifferences = {} } = run.totals ?? {};
  return [
    [w.period, period(run)],
    [w.statements, number(statements)],
    [w.netAmount, money(amounts)],
    run.corrects ? [w.netDifference, money(differences, signed)] : undefined,
    Object.keys(balanceDifferences).length > 0 ? [w.differenceToPay, money(balanceDifferences, signed)] : undefined,
  ];
}
