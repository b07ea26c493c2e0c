// The rows of a building's table as they are typed, and what pasting does to them.
import type { Flat } from "../../../api/generated/billing_pb";

export const COLUMNS = ["unit", "household", "area", "name", "account", "meter"] as const;
export type Column = (typeof COLUMNS)[number];

export interface Row extends Record<Column, string> {
  byHand: boolean;
  /** The cluster has this flat. Its number changes only by a rename. */
  isStored?: boolean;
}

export const EMPTY: Row = { unit: "", household: "", area: "", name: "", account: "", meter: "", byHand: false };

type Given = Partial<Pick<Flat, Column | "byHand">>;

/** An empty value changes nothing. */
export function withValues(row: Row, given: Given): Row {
  const texts = COLUMNS.flatMap((column) => (given[column] ? [[column, given[column]]] : []));
  return { ...row, ...Object.fromEntries(texts), byHand: given.meter ? Boolean(given.byHand) : row.byHand };
}

/** There is always an empty row to go on in. */
export function padded(rows: readonly Row[], least = 0): Row[] {
  const last = rows.at(-1);
  const isFull = !last || COLUMNS.some((column) => last[column]);
  return [...rows, ...Array.from({ length: Math.max(least - rows.length, isFull ? 1 : 0) }, () => EMPTY)];
}

const CELL = /(?:"((?:[^"]|"")*)"|([^\t\n]*))(\t|\n|$)/gy;

/** What a spreadsheet puts into the clipboard: tabs between cells, and quotes around a cell that has a tab or a line break. */
export function cellsOf(text: string): string[][] {
  const rows: string[][] = [[]];
  for (const [, quoted, plain, end] of text.replace(/\r\n?/g, "\n").replace(/\n$/, "").matchAll(CELL)) {
    rows.at(-1)?.push((quoted?.replaceAll('""', '"') ?? plain ?? "").replace(/\s+/g, " ").trim());
    if (end === "") break;
    if (end === "\n") rows.push([]);
  }
  return rows;
}

/** Cells without headings, from the row `first` on. undefined: they would give a stored flat another number. */
export function pastedAt(rows: readonly Row[], first: number, columns: readonly Column[], cells: readonly string[][]): Row[] | undefined {
  const next = padded(rows, first + cells.length);
  for (const [down, texts] of cells.entries()) {
    const row = next[first + down] ?? EMPTY;
    const pasted: Row = { ...row, ...Object.fromEntries(columns.slice(0, texts.length).map((column, across) => [column, texts[across]])) };
    if (row.isStored && !isSameFlat(row, pasted)) return undefined;
    next[first + down] = pasted;
  }
  return next;
}

export const isSameFlat = (one: Given, other: Given): boolean => one.unit === other.unit && one.household === other.household;

/** Rows that came with headings: each goes to the row of its flat, or else to the first empty one. */
export function merged(rows: readonly Row[], flats: readonly Given[]): Row[] {
  const next = [...rows];
  const used = new Set<number>();
  const free = (fits: (row: Row) => boolean) => next.findIndex((row, index) => !used.has(index) && fits(row));
  for (const flat of flats) {
    const fitting = [
      free((row) => isSameFlat(row, flat) && row.meter === flat.meter),
      free((row) => isSameFlat(row, flat)),
      free((row) => COLUMNS.every((column) => !row[column])),
    ];
    const index = fitting.find((index) => index >= 0) ?? next.length;
    next[index] = withValues(next[index] ?? EMPTY, flat);
    used.add(index);
  }
  return next;
}
