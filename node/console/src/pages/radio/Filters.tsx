// What narrows the lists of this page, and their pages. All of it stands in the address.
import type { Line } from "../../api/generated/admin_pb";
import { isSource, nameOf } from "../../api/sources";
import { asked, changed, go } from "../../browser/address";
import { w } from "./words";

export const sourceNames = (lines: readonly Line[]): string[] => lines.filter(isSource).map(nameOf);

/** Nothing where there is nothing to choose. */
export function SourceFilter({ lines }: { lines: readonly Line[] }) {
  const chosen = asked("source", "");
  const names = [...new Set([...sourceNames(lines), chosen])].filter(Boolean);
  if (names.length < 2) return null;
  const choose = (source: string) => go(changed({ source: source || undefined, page: undefined }));
  return (
    <select class="in radio-filter" aria-label={w.source} value={chosen} onChange={(event) => choose(event.currentTarget.value)}>
      <option value="">{w.allSources}</option>
      {names.map((name) => (
        <option key={name} value={name}>
          {name}
        </option>
      ))}
    </select>
  );
}

export function Find({ label }: { label: string }) {
  const find = (text: string) => go(changed({ find: text || undefined, page: undefined }), true);
  return (
    <input
      class="in radio-filter"
      type="search"
      name="find"
      autocomplete="off"
      placeholder={label}
      aria-label={label}
      value={asked("find", "")}
      onInput={(event) => find(event.currentTarget.value)}
    />
  );
}

/** The cluster gives only the way forward. The browser knows the way back. */
export function Pages({ next }: { next: string }) {
  const isFirst = !asked("page", "");
  if (isFirst && !next) return null;
  const link = (page: string | undefined, text: string) => (
    <a class="btn" href={changed({ page })} onClick={() => scrollTo(0, 0)}>
      {text}
    </a>
  );
  return (
    <nav class="row wrap ask" aria-label={w.pages}>
      {!isFirst && link(undefined, w.first)}
      {next && link(next, w.next)}
    </nav>
  );
}
