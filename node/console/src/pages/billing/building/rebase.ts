// Repeats a user's changes in the table as it is now, after somebody else has changed the building.
import { COLUMNS, type Column, isSameFlat, merged, type Row } from "./rows";

/** A cell that both have changed. It keeps the user's value. */
export interface Conflict {
  flat: string;
  column: Column;
  theirs: string;
}

export interface Rebased {
  rows: Row[];
  conflicts: Conflict[];
}

/** Returns the position in `present` of the row at `index` of `seen`. A flat with several meters has several rows. */
function positionOf(seen: readonly Row[], index: number, present: readonly Row[]): number | undefined {
  const row = seen[index];
  if (!row) return undefined;
  const nth = seen.slice(0, index).filter((other) => isSameFlat(other, row)).length;
  return present.flatMap((other, position) => (isSameFlat(other, row) ? [position] : []))[nth];
}

/** `typed` begins with the rows of `seen`, as the user has changed them, and goes on with new ones. */
export function rebased(seen: readonly Row[], typed: readonly Row[], present: readonly Row[]): Rebased {
  const rows = [...present];
  const conflicts: Conflict[] = [];
  const homeless: Row[] = [];
  for (const [index, own] of typed.entries()) {
    const before = seen[index];
    const changed = COLUMNS.filter((column) => own[column] !== (before?.[column] ?? ""));
    const isByHandChanged = own.byHand !== (before?.byHand ?? false);
    if (changed.length === 0 && !isByHandChanged) continue;
    const position = before ? positionOf(seen, index, present) : undefined;
    const theirs = position === undefined ? present.find((other) => !before && isSameFlat(other, own)) : present[position];
    const isConflict = (column: Column) => theirs !== undefined && ![before?.[column] ?? "", own[column]].includes(theirs[column]);
    conflicts.push(...changed.filter(isConflict).map((column) => ({ flat: own.household, column, theirs: theirs?.[column] ?? "" })));
    if (position === undefined || !theirs) homeless.push(own);
    else rows[position] = { ...theirs, ...Object.fromEntries(changed.map((column) => [column, own[column]])), ...(isByHandChanged && { byHand: own.byHand }) };
  }
  return { rows: merged(rows, homeless), conflicts };
}
