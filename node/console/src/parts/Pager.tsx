// A long list, of which the cluster gives one page. The order and the page stand in the address.
import { useEffect } from "preact/hooks";
import { asked, changed, go } from "../browser/address";
import { number } from "../format/number";
import { words } from "../language/words";
import { askedSort } from "./SortHeading";

const PAGE = 50;

export const w = words({
  page: (first: number, last: number, total: number) => [
    `${number(first)}–${number(last)} of ${number(total)}`,
    `第 ${number(first)}–${number(last)} 条，共 ${number(total)} 条`,
    `${number(first)}–${number(last)} von ${number(total)}`,
  ],
  pages: ["Pages", "分页", "Seiten"],
  previous: ["Previous", "上一页", "Zurück"],
  next: ["Next", "下一页", "Weiter"],
});

export function askedPage(): { sort: string; offset: number; limit: number } {
  const page = asked<string>("page", "");
  return { sort: askedSort(), offset: /^[1-9]\d{0,5}$/.test(page) ? (Number(page) - 1) * PAGE : 0, limit: PAGE };
}

export function Pager({ total }: { total: number }) {
  const { offset } = askedPage();
  const [page, last] = [offset / PAGE + 1, Math.max(1, Math.ceil(total / PAGE))];
  const to = (page: number) => changed({ page: page > 1 ? String(page) : undefined, row: undefined });
  // A list gets shorter while it is worked off.
  useEffect(() => {
    if (page > last) go(to(last), true);
  }, [page, last]);
  if (last === 1) return null;
  return (
    <nav class="row wrap small pager" aria-label={w.pages}>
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
