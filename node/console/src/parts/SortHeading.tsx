// The heading of a column by which its table can be sorted. The order stands in the address, as `sort=name` or `sort=-name`.
//     <SortHeading by="amount" class="num">{w.amount}</SortHeading>
// A paged list sends `askedSort()` as the `sort` of its request; one that came whole goes through `sortedBy()`.
import "./sortHeading.css";
import type { ComponentChildren } from "preact";
import { asked, changed, go } from "../browser/address";

export const askedSort = (usual = ""): string => asked<string>("sort", "") || usual;

interface Props {
  by: string;
  /** The order of the table while the address names none. Only the heading of that column needs it. */
  usual?: string;
  /** A column of the class `num` begins with its largest values. */
  class?: string;
  children: ComponentChildren;
}

export function SortHeading({ by, usual, class: look = "", children }: Props) {
  const sort = askedSort(usual);
  const order = sort === by ? "ascending" : sort === `-${by}` ? "descending" : undefined;
  const isNextDescending = order ? order === "ascending" : look.split(" ").includes("num");
  return (
    <th class={look} aria-sort={order}>
      <button type="button" class="sort" onClick={() => go(changed({ sort: isNextDescending ? `-${by}` : by, page: undefined }))}>
        {children}
      </button>
    </th>
  );
}

export type SortKeys<T> = Readonly<Record<string, (one: T) => string | number | undefined>>;

const NATURAL = new Intl.Collator("en", { numeric: true });

/** As the cluster sorts: what has no value comes last, either way. A column that `keys` lacks leaves the order as it is. */
export function sortedBy<T>(all: readonly T[], keys: SortKeys<T>, sort = askedSort()): readonly T[] {
  const column = sort.replace(/^-/, "");
  if (!Object.hasOwn(keys, column)) return all;
  const sign = column === sort ? 1 : -1;
  const keyed = all.map((one) => ({ one, key: keys[column]?.(one) ?? "" }));
  keyed.sort(({ key: a }, { key: b }) => {
    if (a === "" || b === "") return Number(a === "") - Number(b === "");
    return sign * (typeof a === "number" && typeof b === "number" ? a - b : NATURAL.compare(String(a), String(b)));
  });
  return keyed.map(({ one }) => one);
}

/** The key of a decimal in text, which may be empty. */
export const byAmount = (text?: string): number | undefined => (text ? Number(text) : undefined);
