// Puts cells from a spreadsheet into the table. Only the cluster knows all the headings that they may have.
import { api } from "../../../api/client";
import type { Flat } from "../../../api/generated/billing_pb";
import { capital } from "../../../codes/problems";
import { rowText } from "../../../codes/rows";
import { said } from "../../../language/words";
import { type Column, cellsOf, merged, pastedAt, type Row } from "./rows";
import { w } from "./words";

export interface Pasted {
  rows: Row[];
  /** What was left out. */
  notes: string[];
}

/** With fewer known headings, a row is taken to be a flat's. */
const HEADINGS_LEAST = 2;

/** With its area as the language writes it. */
export const localised = (flat: Flat): Flat => ({ ...flat, area: flat.area.replace(".", said([".", ".", ","])) });

/** `columns` begin with the one into which it is pasted. Throws what is wrong with the text. */
export async function paste(text: string, rows: readonly Row[], first: number, columns: readonly Column[]): Promise<Pasted> {
  const { flats, errors, notes, headings } = await api.billing.readFlats({ file: new TextEncoder().encode(text) });
  if (headings.filter(({ column }) => column).length >= HEADINGS_LEAST) {
    if (errors.length > 0) throw new Error(errors.map((error) => w.notPasted(error.row, rowText(error))).join(" "));
    return { rows: merged(rows, flats.map(localised)), notes: notes.map((note) => capital(rowText(note))) };
  }
  const cells = cellsOf(text);
  if (cells.some((row) => row.slice(columns.length).some(Boolean))) throw new Error(w.tooWide(columns.length));
  const pasted = pastedAt(rows, first, columns, cells);
  if (!pasted) throw new Error(w.otherNumbers);
  return { rows: pasted, notes: [] };
}
