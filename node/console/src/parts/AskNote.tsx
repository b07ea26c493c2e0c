// Asks for a note that others will read. It is the reason in the audit log too, so nobody writes it twice.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { noted } from "../api/session";
import { words } from "../language/words";
import { Dialog } from "./Dialog";
import { Input } from "./Field";

const w = words({
  cancel: ["Cancel", "取消", "Abbrechen"],
});

interface Props {
  title: string;
  sub: string;
  /** Of the note. */
  label: string;
  example?: string;
  isRequired?: boolean;
  act: string;
  onAct: (note: string) => Promise<unknown>;
  onClose: () => void;
  children?: ComponentChildren;
}

export function AskNote({ title, sub, label, example, isRequired, act, onAct, onClose, children }: Props) {
  const [note, setNote] = useState("");
  const [{ isBusy, refusal }, setState] = useState<{ isBusy?: boolean; refusal?: string }>({});
  const send = (event: Event) => {
    event.preventDefault();
    setState({ isBusy: true });
    onAct(note.trim()).then(onClose, (error: unknown) => setState({ refusal: noted(error).text }));
  };
  return (
    <Dialog label={title} onClose={onClose}>
      <form class="dlg" onSubmit={send}>
        <h2 class="h2">{title}</h2>
        <p class="sub">{sub}</p>
        {children}
        <Input label={label} class="ask" name="note" placeholder={example} required={isRequired} value={note} onValue={setNote} />
        {refusal && (
          <p class="note miss ask" role="alert">
            {refusal}
          </p>
        )}
        <div class="row end">
          <button type="button" class="btn" onClick={onClose}>
            {w.cancel}
          </button>
          <button type="submit" class="btn main" disabled={isBusy}>
            {act}
          </button>
        </div>
      </form>
    </Dialog>
  );
}
