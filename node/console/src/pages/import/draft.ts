// The file that somebody is about to import. It stays while he looks at other pages, and while the cluster cannot answer.
import { signal } from "@preact/signals";
import { me } from "../../api/session";
import { go } from "../../browser/address";
import { at } from "../../browser/places";
import { uploaded } from "../../parts/tableFiles";
import type { What } from "./kinds";
import type { Place } from "./place";
import type { Applied } from "./plan";


interface Edit extends Place {
  cells: Record<string, string>;
  leftOut: boolean;
}

export interface Draft {
  user: string;
  what: What;
  name: string;
  file: Uint8Array;
  /** These three are empty until the user chooses. */
  encoding: string;
  sheets: string[];
  columns: Record<string, string>;
  /** What was corrected on this page. */
  edits: Edit[];
  /** What came of it. */
  done?: Applied;
}

const last = signal<Draft | undefined>(undefined);

/** Nobody sees the file of another user. */
export const draftOf = (what: What): Draft | undefined =>
  last.value?.what === what && last.value.user === me.value?.name ? last.value : undefined;

/** Shows it on the page of what it lists. */
export function show(draft: Draft): void {
  last.value = draft;
  go(at.import(draft.what), true);
}

export const forget = (): void => void (last.value = undefined);

/** `what` says what it lists where its headings do not. */
export async function openFile(chosen: File, what: What): Promise<void> {
  const file = await uploaded(chosen);
  show({ user: me.value?.name ?? "", what, name: chosen.name, file, encoding: "", sheets: [], columns: {}, edits: [] });
}

function edited(draft: Draft, { sheet, row }: Place, cells: Record<string, string>, leftOut: boolean): Draft {
  const earlier = draft.edits.find((edit) => edit.sheet === sheet && edit.row === row);
  const edit = { sheet, row, cells: { ...earlier?.cells, ...cells }, leftOut };
  return { ...draft, edits: [...draft.edits.filter((other) => other !== earlier), edit] };
}

/** The same with another cell. */
export const mended = (draft: Draft, place: Place, column: string, text: string): Draft =>
  edited(draft, place, { [column]: text }, false);

export const without = (draft: Draft, place: Place): Draft => edited(draft, place, {}, true);
