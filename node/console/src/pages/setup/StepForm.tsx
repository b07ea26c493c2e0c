// The form of one step: its button is refused as any `Act` is, and an error leaves what was typed.
import type { DescMethod } from "@bufbuild/protobuf";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Failure } from "../../api/failure";
import { whyNot } from "../../api/rights";
import { noted } from "../../api/session";

interface Props {
  call: DescMethod;
  /** What the button says; without it there is none. */
  act?: string;
  isMain: boolean;
  onAct: () => Promise<unknown>;
  /** More buttons. */
  beside?: ComponentChildren;
  children: ComponentChildren;
}

export function StepForm({ call, act, isMain, onAct, beside, children }: Props) {
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<Failure>();
  const refusal = whyNot(call);
  const submit = (event: Event) => {
    event.preventDefault();
    if (refusal || isBusy) return;
    setBusy(true);
    setFailure(undefined);
    onAct()
      .catch((error: unknown) => setFailure(noted(error)))
      .finally(() => setBusy(false));
  };
  return (
    <form onSubmit={submit}>
      {children}
      {failure && (
        <p class="note miss said ask" role="alert">
          {failure.text}
        </p>
      )}
      <div class="row wrap ask">
        {act && (
          <button type="submit" class={isMain ? "btn main" : "btn"} disabled={isBusy} aria-disabled={refusal ? "true" : undefined} title={refusal}>
            {act}
          </button>
        )}
        {beside}
      </div>
    </form>
  );
}
