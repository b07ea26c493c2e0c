// A file beside what is there: what cannot be taken, what differs, and the button that applies it.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { number } from "../../format/number";
import { language } from "../../language/words";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Ask } from "../../parts/Ask";
import { Head } from "../../parts/Head";
import { ChooseFile } from "./ChooseFile";
import { Differences } from "./Differences";
import { type Draft, mended, show } from "./draft";
import { EXAMPLE } from "./example";
import { KINDS, type What } from "./kinds";
import { placeText } from "./place";
import { type Plan, apply, planOf, progress } from "./plan";
import { Reading } from "./Reading";
import { w } from "./words";

async function compare(draft: Draft, signal: AbortSignal) {
  const { what, file, encoding, sheets, columns, edits } = draft;
  const list = await api.lists.read({ kind: what, file, encoding, sheets, columns, edits }, { signal });
  return { draft, list, plan: await planOf(KINDS[list.kind as What], list, signal) };
}

export function Compare({ draft: asked }: { draft: Draft }) {
  const [isAsking, ask] = useState(false);
  const answer = useAnswer(({ signal }) => compare(asked, signal), [asked, language.value]);
  // The last answer stays while the next is on its way: it may be shown if it is of this file, but not applied.
  const value = answer.value?.draft.file === asked.file && (answer.value.draft === asked || !answer.failure) ? answer.value : undefined;
  const { list, plan } = value ?? {};
  const draft = { ...asked, what: (list?.kind as What | undefined) ?? asked.what };
  const { call } = KINDS[draft.what];
  const changes = plan?.changes.length ?? 0;
  const about = list && !list.refusal ? w.has(draft.name, list.rows.length, draft.what, list.columns.join(", ")) : draft.name;
  return (
    <>
      <Head title={list?.refusal ? w.unreadable : w.title} answer={progress.value || about} acts={[call]}>
        <ChooseFile what={draft.what}>{w.another}</ChooseFile>
        {changes > 0 && plan?.faults.length === 0 && value?.draft === asked ? (
          <Act call={call} look="main" onClick={() => ask(true)}>
            {w.apply(changes)}
          </Act>
        ) : (
          <button class="btn main" disabled>
            {w.apply(changes)}
          </button>
        )}
      </Head>
      {list && <Reading draft={draft} list={list} />}
      {!list?.refusal && (
        <Answered of={{ ...answer, value: plan }} example={EXAMPLE}>
          {(plan) => (
            <>
              <Tally plan={plan} />
              <Faulty draft={draft} plan={plan} />
              <Differences draft={draft} plan={plan} />
            </>
          )}
        </Answered>
      )}
      {isAsking && plan && <Apply draft={draft} plan={plan} onClose={() => ask(false)} onOther={answer.again} />}
    </>
  );
}

interface ApplyProps {
  draft: Draft;
  plan: Plan;
  onClose: () => void;
  /** The plan is to be made again. */
  onOther: () => void;
}

function Apply({ draft, plan, onClose, onOther }: ApplyProps) {
  const act = async (reason: string) => {
    try {
      const done = await apply(KINDS[draft.what], plan, reason);
      show({ ...draft, done });
    } catch (error) {
      onOther();
      throw error;
    }
  };
  return (
    <Ask
      title={w.applyTitle(plan.changes.length)}
      sub={progress.value || w.applyText}
      facts={[
        [w.created, number(plan.created)],
        [w.updated, number(plan.updated)],
      ]}
      leave={w.leave}
      act={w.apply(plan.changes.length)}
      onAct={act}
      onClose={onClose}
    />
  );
}

function Tally({ plan }: { plan: Plan }) {
  const faulty = new Set(plan.faults.map(placeText)).size;
  const counts: [number, string, string?][] = [
    [faulty, w.faulty, "bad"],
    [plan.created, w.created],
    [plan.updated, w.updated],
    [plan.unchanged, w.unchanged, "faint"],
  ];
  return (
    <div class="tally live">
      {counts.map(([count, text, look]) => (
        <div key={text}>
          <b class={count === 0 ? "faint" : look}>{number(count)}</b>
          <span>{text}</span>
        </div>
      ))}
    </div>
  );
}

function Faulty({ draft, plan }: { draft: Draft; plan: Plan }) {
  const rows = new Set(plan.faults.map(placeText)).size;
  const known = plan.faults.filter((fault) => fault.instead);
  const takeAll = () => show(known.reduce((draft, fault) => mended(draft, fault, fault.column, fault.instead ?? ""), draft));
  if (rows === 0) return plan.changes.length === 0 ? <p class="note">{plan.unchanged > 0 ? w.nothing : w.noRows}</p> : null;
  return (
    <div class="note miss import-note import-two">
      <span>{w.whole(rows)}</span>
      {known.length > 1 && (
        <button class="btn" onClick={takeAll}>
          {w.takeAll(known.length)}
        </button>
      )}
    </div>
  );
}
