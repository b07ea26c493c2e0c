// What an import would do, and doing exactly that.
//
//   file --> a node reads it --> parts of 5,000 --> dry run: faults, or changes --> the same parts with their plans
//
// The cluster names the changes only of rows without a fault: so it is asked again without the others.
import { signal } from "@preact/signals";
import type { ImportReply, ListRow, ReadListReply, RowChange, RowError, RowWarning } from "../../api/generated/admin_pb";
import { rowText } from "../../codes/rows";
import type { Kind } from "./kinds";
import { type Place, placeText } from "./place";
import { w } from "./words";

const PART_ROWS = 5_000;
/** Some faults are only seen once others are mended. */
const ROUNDS = 4;

/** How far a list of several parts is, in words; empty where none is under way. */
export const progress = signal("");

export interface Fault extends Place {
  name: string;
  column: string;
  /** As the file displays it; undefined where it has no such column. */
  cell?: string;
  text: string;
  /** What was probably meant. */
  instead?: string;
}

export interface Plan {
  /** In the order of the file; where there is one, nothing can be applied. */
  faults: Fault[];
  created: number;
  updated: number;
  unchanged: number;
  /** Their rows are counted as in the file. */
  changes: RowChange[];
  columns: string[];
  parts: Part[];
}

interface Part {
  rows: readonly ListRow[];
  plan: string;
}

export async function planOf(kind: Kind, { columns, rows }: ReadListReply, stop?: AbortSignal): Promise<Plan> {
  const wrong = new Map(rows.filter((row) => row.errors.length > 0).map((row) => [row, row.errors]));
  for (let round = 0; ; round++) {
    const sound = rows.filter((row) => !wrong.has(row));
    const plan: Plan = { faults: [], created: 0, updated: 0, unchanged: 0, changes: [], columns, parts: [] };
    const known = wrong.size;
    await inParts(sound, w.checked, async (part) => {
      stop?.throwIfAborted();
      const reply = await send(kind, columns, part, { dryRun: true });
      for (const error of reply.errors) {
        const row = part[error.row - 1] ?? part[0]!;
        wrong.set(row, [...(wrong.get(row) ?? []), error]);
      }
      plan.created += reply.created;
      plan.updated += reply.updated;
      plan.unchanged += reply.unchanged;
      plan.changes.push(...inFile(reply.changes, part));
      plan.parts.push({ rows: part, plan: reply.plan });
    });
    if (wrong.size === known || round === ROUNDS) {
      return { ...plan, faults: rows.flatMap((row) => (wrong.get(row) ?? []).map((error) => faultOf(columns, row, error))) };
    }
  }
}

function faultOf(columns: readonly string[], { sheet, row, cells }: ListRow, error: RowError): Fault {
  const { column, code, parameters } = error;
  const instead = code === "zeros-lost" ? parameters.known : undefined;
  const text = instead ? w.zeros(instead) : rowText(error);
  return { sheet, row, name: cells[columns.indexOf("name")] ?? "", column, cell: cells[columns.indexOf(column)], text, instead };
}

async function inParts(
  rows: readonly ListRow[],
  say: (done: number, all: number) => string,
  work: (part: readonly ListRow[], index: number) => Promise<void>,
): Promise<void> {
  try {
    for (let from = 0; from < rows.length; from += PART_ROWS) {
      if (rows.length > PART_ROWS) progress.value = say(from, rows.length);
      await work(rows.slice(from, from + PART_ROWS), from / PART_ROWS);
    }
  } finally {
    progress.value = "";
  }
}

function send(kind: Kind, columns: string[], rows: readonly ListRow[], options: { dryRun?: boolean; plan?: string }, reason?: string): Promise<ImportReply> {
  return kind.import(rows, { columns, checkZeros: true, foldNames: true, ...options }, reason);
}

/** The same with their rows counted as in the file. */
function inFile<T extends Place>(found: readonly T[], part: readonly ListRow[]): T[] {
  return found.map((about) => {
    const { sheet, row } = part[about.row - 1] ?? about;
    return { ...about, sheet, row };
  });
}

export interface Applied {
  plan: Plan;
  warnings: RowWarning[];
}

/** Does what the plan says, or refuses where that would be something else by now. */
export async function apply(kind: Kind, plan: Plan, reason: string): Promise<Applied> {
  const warnings: RowWarning[] = [];
  await inParts(plan.parts.flatMap((part) => part.rows), w.imported, async (rows, index) => {
    const reply = await send(kind, plan.columns, rows, { plan: plan.parts[index]!.plan }, reason);
    const [fault] = inFile(reply.errors, rows);
    if (fault) throw new Error(w.stopped(index * PART_ROWS, placeText(fault), rowText(fault)));
    warnings.push(...inFile(reply.warnings, rows));
  });
  return { plan, warnings };
}
