// Edits of billing data: those of one meter, and the tab with all of them.
import { useState } from "preact/hooks";
import { current, useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import { Billing, type Edit } from "../../../api/generated/billing_pb";
import { asked, changed } from "../../../browser/address";
import { capital } from "../../../codes/problems";
import { when } from "../../../format/time";
import { Act } from "../../../parts/Act";
import { Answered } from "../../../parts/Answered";
import { EnterReading, readingWords } from "../../../parts/EnterReading";
import { Head } from "../../../parts/Head";
import { headingOf } from "../../../parts/headingOf";
import { w as pagerWords } from "../../../parts/Pager";
import { EDITS } from "../example";
import { wanted } from "../Paged";
import { w as billing } from "../words";
import { AssignMeter } from "./AssignMeter";
import { editText, useChanges } from "./changes";
import { WithdrawButton, WithdrawDialog } from "./Withdraw";
import { w } from "./words";

export function Edits() {
  const changes = useChanges();
  const [open, setOpen] = useState<"reading" | "assignment">();
  const { sort, offset, limit } = wanted();
  const before = /^\d{1,15}$/.test(asked("before", "")) ? Number(asked("before", "")) : 0;
  const edits = useAnswer((options) => api.billing.listEdits({ before, sort, offset, limit }, options), [before, sort, offset, changes.count]);
  const toPage = (page: number) => changed({ page: page > 1 ? String(page) : undefined });
  return (
    <>
      <Head title={billing.edits} answer={w.editsText} acts={[Billing.method.withdrawEdit]}>
        <Act call={Billing.method.assignMeter} onClick={() => setOpen("assignment")}>
          {w.assign}
        </Act>
        <Act call={Billing.method.editReadings} look="main" onClick={() => setOpen("reading")}>
          {readingWords.enter}
        </Act>
      </Head>
      {open === "reading" && <EnterReading onSaved={(reply) => changes.edited(undefined, reply)} onClose={() => setOpen(undefined)} />}
      {open === "assignment" && <AssignMeter changes={changes} onClose={() => setOpen(undefined)} />}
      <section class="stack billing-top live">
        {changes.note}
        <Answered of={current(edits)} example={EDITS}>
          {({ edits }) => (
            <>
              {edits.length > 0 ? <EditTable edits={edits} isSortable onWithdraw={changes.withdraw} /> : <p class="dim">{w.noEdits}</p>}
              <div class="row">
                {offset > 0 && (
                  <a class="btn" href={toPage(offset / limit)}>
                    {pagerWords.previous}
                  </a>
                )}
                {edits.length === limit && (
                  <a class="btn" href={toPage(offset / limit + 2)}>
                    {pagerWords.next}
                  </a>
                )}
              </div>
            </>
          )}
        </Answered>
      </section>
    </>
  );
}

interface TableProps {
  edits: readonly Edit[];
  isSortable?: boolean;
  onWithdraw: (edit: Edit, reason: string) => Promise<void>;
}

export function EditTable({ edits, isSortable = false, onWithdraw }: TableProps) {
  const Heading = headingOf(isSortable);
  const [chosen, choose] = useState<Edit>();
  return (
    <div class="scroll">
      <table class="tbl stacked">
        <thead>
          <tr>
            <Heading by="what">{w.edit}</Heading>
            <Heading by="author">{w.author}</Heading>
            <th>
              <span class="unseen">{billing.actions}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {edits.map((edit) => (
            <tr key={edit.id}>
              <td class="own billing-edit">
                <span class={edit.withdrawnAt ? "was" : ""}>{capital(editText(edit))}</span>
                <span class="under">{edit.reason}</span>
                {edit.withdrawnAt > 0 && <span class="under">{w.withdrawnBy(edit.withdrawnBy, when(edit.withdrawnAt), edit.withdrawnReason)}</span>}
              </td>
              <td class="grows">
                {edit.author}
                <span class="under">{when(edit.enteredAt)}</span>
              </td>
              <td class="num">
                {/* An import is of many meters, so it is withdrawn in the list of all edits. */}
                {edit.withdrawnAt === 0 && (isSortable || edit.kind !== "import") && <WithdrawButton edit={edit} onClick={() => choose(edit)} />}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {chosen && <WithdrawDialog edit={chosen} onWithdraw={onWithdraw} onClose={() => choose(undefined)} />}
    </div>
  );
}
