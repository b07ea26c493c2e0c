// How a node has read the file: what it ignored or guessed, and the choices that correct it.
import type { ReadListReply } from "../../api/generated/admin_pb";
import { rowText } from "../../codes/rows";
import { HeadingMenus } from "../../parts/HeadingMenus";
import { ENCODINGS } from "../../parts/tableFiles";
import { type Draft, show } from "./draft";
import { KINDS } from "./kinds";
import { w } from "./words";

interface Props {
  draft: Draft;
  list: ReadListReply;
}

export function Reading({ draft, list }: Props) {
  const { refusal, notes, sheets } = list;
  const isEncoding = [refusal, ...notes].some((note) => note?.code.startsWith("encoding-")) || draft.encoding !== "";
  return (
    <>
      {refusal && (
        <p class="note miss import-note" role="alert">
          <span>
            {w.about(draft.name, rowText(refusal))} {refusal.code.startsWith("limit-") && w.larger}
          </span>
        </p>
      )}
      {notes.length > 0 && (
        <ul class="note late import-note import-notes">
          {notes.map((note) => (
            <li key={note.message}>{w.about(draft.name, rowText(note))}</li>
          ))}
        </ul>
      )}
      {isEncoding && <Encoding draft={draft} list={list} />}
      {(sheets.length > 1 || sheets.some((sheet) => !sheet.read)) && <Sheets draft={draft} list={list} />}
      <Headings draft={draft} list={list} />
    </>
  );
}

function Encoding({ draft, list }: Props) {
  return (
    <label class="row import-note">
      {w.readAs}
      <select class="in" value={draft.encoding || list.encoding} onChange={(event) => show({ ...draft, columns: {}, encoding: event.currentTarget.value })}>
        {ENCODINGS.map((name) => (
          <option key={name}>{name}</option>
        ))}
      </select>
    </label>
  );
}

function Sheets({ draft, list }: Props) {
  const read = list.sheets.filter((sheet) => sheet.read).map((sheet) => sheet.name);
  const toggle = (name: string) => show({ ...draft, columns: {}, sheets: read.includes(name) ? read.filter((other) => other !== name) : [...read, name] });
  return (
    <div class="row wrap import-note" role="group" aria-label={w.sheets}>
      {w.sheets}
      {list.sheets.map(({ name, read: isRead }) => (
        <label key={name} class="row import-sheet">
          <input type="checkbox" checked={isRead} disabled={isRead && read.length === 1} onChange={() => toggle(name)} />
          {name}
        </label>
      ))}
    </div>
  );
}

function Headings({ draft, list }: Props) {
  const { needed, columns } = KINDS[draft.what];
  const lacksNeeded = needed.some((name) => !list.columns.includes(name));
  const isOpen = (lacksNeeded && list.headings.some((heading) => !heading.column)) || list.refusal !== undefined;
  return (
    <HeadingMenus
      headings={list.headings}
      columns={columns}
      chosen={draft.columns}
      isOpen={isOpen}
      onChoose={(chosen) => show({ ...draft, columns: chosen })}
    />
  );
}
