// A long list, of which the cluster gives one page. What is searched for, the order and the page stand in the address.
import { useEffect, useState } from "preact/hooks";
import { asked, changed, go } from "../../browser/address";
import { askedSort } from "../../parts/SortHeading";
import { useSettled } from "../../parts/useSettled";
import { w } from "./words";

const PAGE = 50;

/** The part of a list that the address asks for. */
export function wanted(): { search: string; sort: string; offset: number; limit: number } {
  const page = asked<string>("page", "");
  return { search: asked<string>("q", "").trim(), sort: askedSort(), offset: /^[1-9]\d{0,5}$/.test(page) ? (Number(page) - 1) * PAGE : 0, limit: PAGE };
}

export function Find({ label }: { label: string }) {
  const inAddress = asked<string>("q", "");
  const [text, write] = useState(inAddress);
  const settled = useSettled(text);
  useEffect(() => write(inAddress), [inAddress]);
  useEffect(() => {
    if (settled !== inAddress) go(changed({ q: settled || undefined, page: undefined, row: undefined }), true);
  }, [settled]);
  return (
    <input
      class="in billing-find"
      type="search"
      name="q"
      aria-label={label}
      placeholder={label}
      value={text}
      onInput={(event) => write(event.currentTarget.value)}
    />
  );
}

export function Pager({ total }: { total: number }) {
  const { offset } = wanted();
  const [page, last] = [offset / PAGE + 1, Math.max(1, Math.ceil(total / PAGE))];
  const to = (page: number) => changed({ page: page > 1 ? String(page) : undefined, row: undefined });
  // A list gets shorter while it is worked off.
  useEffect(() => {
    if (page > last) go(to(last), true);
  }, [page, last]);
  if (last === 1) return null;
  return (
    <nav class="row wrap small billing-pages" aria-label={w.pages}>
      <span class="dim">{w.page(offset + 1, Math.min(total, offset + PAGE), total)}</span>
      {page > 1 && (
        <a class="btn" href={to(page - 1)}>
          {w.previous}
        </a>
      )}
      {page < last && (
        <a class="btn" href={to(page + 1)}>
          {w.next}
        </a>
      )}
    </nav>
  );
}
