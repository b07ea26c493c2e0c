// Asks before something is changed: the effect in numbers first, then a reason, then the button.
//     <Ask title="Drain node-2?" facts={[["Lines that move", "55"]]} leave="Leave it" act="Drain node-2"
//          onAct={(reason) => api.cluster.drain({ node: 2 }, because(reason))} onClose={..} />
import "./dialog.css";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Failure } from "../api/failure";
import { noted } from "../api/session";
import type { Parameters } from "../codes/table";
import { words } from "../language/words";
import { Dialog } from "./Dialog";
import { type Fact, Facts } from "./Facts";
import { Refusal, refusedField } from "./refusal";

const w = words({
  reason: ["Reason (for the audit log)", "原因（记入审计日志）", "Grund (für das Audit-Log)"],
});

/** A refusal that a person may overrule. It is offered once the cluster has refused, and has a box to tick. */
export interface Anyway {
  /** The code of that refusal. */
  after: string;
  /** What the person agrees to, from the parameters of the refusal. */
  consent: (parameters: Parameters) => string;
  act: string;
  onAct: (reason: string) => Promise<unknown>;
}

/** What `onAct` gives after a step that is not the last one, such as a dry run: the dialog stays open. */
export const STAY = Symbol("stay");

interface Props {
  title: string;
  /** What it means, in a sentence. */
  sub?: ComponentChildren;
  facts?: readonly (Fact | undefined)[];
  /** What the harmless button says: "Leave it open". */
  leave: string;
  /** What the other one says: "Close valve". */
  act: string;
  /** It does harm if it is wrong. */
  isRisky?: boolean;
  /** The cluster refuses it without a reason. */
  needsReason?: boolean;
  onAct: (reason: string) => Promise<unknown>;
  anyway?: readonly Anyway[];
  onClose: () => void;
  children?: ComponentChildren;
}

export function Ask({ title, sub, facts, leave, act, isRisky, needsReason, onAct, anyway, onClose, children }: Props) {
  const [reason, setReason] = useState("");
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<Failure>();
  const [isAgreed, setAgreed] = useState(false);
  const offered = anyway?.find(({ after }) => after === failure?.coded.code);
  const form = useRef<HTMLFormElement>(null);
  const refused = failure && form.current ? refusedField(form.current, failure.coded) : undefined;
  useLayoutEffect(() => {
    refused?.focus();
    refused?.scrollIntoView({ block: "center" });
  }, [failure]);
  // A refusal, and the consent to overrule it, hold only for the values that were refused.
  const forget = ({ target }: Event) => {
    if (!(refused || offered) || ["reason", "consent"].includes((target as HTMLInputElement).name)) return;
    setFailure(undefined);
    setAgreed(false);
  };
  const doIt = (event: Event) => {
    event.preventDefault();
    setBusy(true);
    const done = (result: unknown) => {
      if (result !== STAY) return onClose();
      setFailure(undefined);
      setBusy(false);
    };
    (offered && isAgreed ? offered.onAct : onAct)(reason).then(done, (error: unknown) => {
      setFailure(noted(error));
      setAgreed(false);
      setBusy(false);
    });
  };
  return (
    <Dialog label={title} onClose={onClose}>
      <form class="dlg" ref={form} onSubmit={doIt} onInput={forget}>
        <h2 class="h2">{title}</h2>
        {sub && <p class="sub">{sub}</p>}
        {facts && <Facts of={facts} class="ask" />}
        <Refusal.Provider value={failure && refused && { field: refused.name, text: failure.text }}>{children}</Refusal.Provider>
        <label class="field ask">
          <span>{w.reason}</span>
          <input class="in" name="reason" required={needsReason} pattern={needsReason ? ".*\\S.*" : undefined} value={reason} onInput={(event) => setReason(event.currentTarget.value)} />
        </label>
        <div class="dlg-foot">
          {failure && !refused && (
            <p class="note miss" role="alert">
              {failure.text}
            </p>
          )}
          {offered && failure && (
            <label class="row consent">
              <input type="checkbox" name="consent" required checked={isAgreed} onChange={(event) => setAgreed(event.currentTarget.checked)} />
              {offered.consent(failure.coded.parameters)}
            </label>
          )}
          <div class="row end">
            <button type="button" class="btn" data-first onClick={onClose}>
              {leave}
            </button>
            <button class={`btn ${isRisky || offered ? "risk" : "main"}`} disabled={isBusy}>
              {offered?.act ?? act}
            </button>
          </div>
        </div>
      </form>
    </Dialog>
  );
}
