// What somebody has typed and found for one line, and not saved yet. The browser keeps it, so that a reload loses nothing.
import { useState } from "preact/hooks";
import type { ScannedMeter } from "../../api/generated/admin_pb";
import { keep, kept } from "../../browser/kept";
import type { LineFields } from "./lineFields";

/** A meter that the scan has found, or whose address is typed. */
export interface Row extends Omit<ScannedMeter, "$typeName" | "$unknown"> {
  key: string;
  isTyped?: boolean;
}

export type Edit = Partial<Pick<Row, "dialect" | "address" | "profile"> & { name: string; isLeftOut: boolean }>;

export interface Draft {
  /** What differs from the saved line. */
  fields: Partial<LineFields>;
  /** Counts the scans, while one is wanted; 0: none is. */
  scan: number;
  found: Row[];
  typed: Row[];
  /** By the key of the row. */
  edits: Record<string, Edit>;
  /** The names of the meters that were added last. */
  added: string[];
}

export type Change = (change: (draft: Draft) => Partial<Draft>) => void;

export const NEW_DRAFT: Draft = { fields: {}, scan: 0, found: [], typed: [], edits: {}, added: [] };

/** The line is empty while it has no name. */
export const keepDraft = (line: string, draft: Draft): void => keep(`setup.${line}`, JSON.stringify(draft));

function keptDraft(line: string): Draft {
  try {
    return { ...NEW_DRAFT, ...(JSON.parse(kept(`setup.${line}`) ?? "{}") as Partial<Draft>) };
  } catch {
    return NEW_DRAFT;
  }
}

export function useDraft(line: string): readonly [Draft, Change] {
  const [draft, setDraft] = useState(() => keptDraft(line));
  const change: Change = (change) =>
    setDraft((draft) => {
      const next = { ...draft, ...change(draft) };
      keepDraft(line, next);
      return next;
    });
  return [draft, change];
}

/**
 * The rows after a report. A meter keeps its key when the scan finds its primary address, and so the name that was typed for it.
 * A scan that began again after a reload has not found all former rows yet: they stay until it is over.
 */
export function withReport(former: readonly Row[], meters: readonly Omit<Row, "key">[], isOver: boolean): Row[] {
  const rows: Row[] = [];
  for (const meter of meters) {
    const key = `${meter.dialect} ${meter.secondary || meter.address}`;
    rows.push({ ...meter, key: rows.some((row) => row.key === key) ? `${key} ${meter.address}` : key });
  }
  return isOver ? rows : [...rows, ...former.filter(({ key }) => !rows.some((row) => row.key === key))];
}
