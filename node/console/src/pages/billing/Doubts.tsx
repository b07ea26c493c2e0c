// The doubts of a run: each is mended, or a person confirms it.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { Billing, type Doubt, type Run } from "../../api/generated/billing_pb";
import { remarkText } from "../../codes/bills";
import { capital } from "../../codes/problems";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { Mark } from "../../parts/Mark";
import { w } from "./words";

export const openDoubts = ({ totals }: Run): number => totals?.doubts.filter(({ confirmedBy }) => !confirmedBy).length ?? 0;

const doubtText = ({ what }: Doubt): string => (what ? capital(remarkText(what)) : "");

export function Doubts({ run, onChange }: { run: Run; onChange: () => void }) {
  const [chosen, choose] = useState<Doubt>();
  const doubts = run.totals?.doubts ?? [];
  const close = () => {
    choose(undefined);
    onChange();
  };
  if (doubts.length === 0) return null;
  return (
    <section>
      <h2 class="h2 billing-title">{w.doubts}</h2>
      {openDoubts(run) > 0 && <p class="small dim">{w.doubtsText}</p>}
      <ul class="billing-to-do billing-doubts">
        {doubts.map((doubt) => (
          <li key={doubt.key}>
            <Mark kind={doubt.confirmedBy ? "sure" : "late"} />
            <span>
              {doubtText(doubt)}.{" "}
              <span class="small dim">
                {w.inStatements(doubt.statements)}
                {doubt.confirmedBy && ` · ${w.confirmedBy(doubt.confirmedBy, doubt.reason)}`}
              </span>
            </span>
            {!doubt.confirmedBy && run.state === "draft" && (
              <Act call={Billing.method.confirmRun} onClick={() => choose(doubt)}>
                {w.confirm}
              </Act>
            )}
          </li>
        ))}
      </ul>
      {chosen && (
        <Ask
          title={w.confirmTitle}
          sub={doubtText(chosen)}
          leave={w.cancel}
          act={w.confirmAct}
          needsReason
          onAct={(reason) => api.billing.confirmRun({ run: run.id, doubts: [chosen.key] }, because(reason))}
          onClose={close}
        />
      )}
    </section>
  );
}
