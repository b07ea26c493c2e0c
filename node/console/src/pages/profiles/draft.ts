// The profile that is being edited, with its last check.
import { signal } from "@preact/signals";
import { api } from "../../api/client";
import type { CheckProfileReply } from "../../api/generated/admin_pb";
import { noted } from "../../api/session";
import { uploaded } from "../../parts/tableFiles";

interface Draft {
  /** The profile in force that the text is an unchanged copy of. */
  known: string;
  /** The profile that the text was taken from, with its tag at that time. */
  opened?: { name: string; etag: string };
  text: string;
  telegram: string;
  reply?: CheckProfileReply;
  /** Since the reply. */
  isEdited?: boolean;
  failure?: string;
}

/** More than a node takes in any encoding: it then names its limit, and a larger file is never sent. */
const SENT_BYTES = 300_000;

/** It outlives the page, so that a telegram can be fetched from another one. */
export const draft = signal<Draft>({ known: "", text: "", telegram: "" });

export function edit(change: Partial<Draft>): void {
  draft.value = { ...draft.value, ...change, isEdited: true };
}

/** An answer is dropped if the draft has changed meanwhile. */
async function ask(call: () => Promise<Partial<Draft>>): Promise<void> {
  const asked = { ...draft.value, reply: undefined, failure: undefined, isEdited: false };
  draft.value = asked;
  const answer = await call().catch((error: unknown) => ({ failure: noted(error).text }));
  if (draft.value === asked) draft.value = { ...asked, ...answer };
}

const checked = (file: Uint8Array) => api.meters.checkProfile({ file, telegram: draft.value.telegram.slice(0, SENT_BYTES) });

/** Without a `version`, it is the one in force. */
export function startFrom(name: string, version = 0): void {
  edit({ known: version ? "" : name });
  if (!name) return;
  void ask(async () => {
    const { text, etag } = await api.meters.getProfile({ name, version });
    return { text, opened: { name, etag } };
  });
}

/** After a change of the profile `name` on this page, a further save of the text is no longer compared with the tag from before. */
export function noteChanged(name: string): void {
  if (draft.value.opened?.name === name) draft.value = { ...draft.value, opened: undefined };
}

export function open(file: File): void {
  void ask(async () => {
    const reply = await checked(await uploaded(file, SENT_BYTES));
    return reply.text ? { reply, text: reply.text, known: "", opened: undefined } : { reply };
  });
}

export function check(): void {
  void ask(async () => ({ reply: await checked(new TextEncoder().encode(draft.value.text.slice(0, SENT_BYTES))) }));
}
