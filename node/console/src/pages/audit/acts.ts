// The newest acts, followed as they come, and older ones on demand.
import { useState } from "preact/hooks";
import type { Answer } from "../../api/answer";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Act, ListActsReply } from "../../api/generated/admin_pb";
import { noted } from "../../api/session";
import { asked } from "../../browser/address";
import { plantZone } from "../../format/clock";
import { dayBegins } from "../../format/zoned";

const PAGE = 100;
const EVERY_MS = 10_000;
const DAY_MS = 86_400_000;

export interface Filter {
  user: string;
  contains: string;
  refusedOnly: boolean;
  /** ms; 0: open */
  from: number;
  to: number;
}

/** What the address says. Its days are those of the plant, both are shown. */
export function filter(): Filter {
  const day = (name: string, later: number) => {
    const noon = Date.parse(asked(name, ""));
    return Number.isNaN(noon) ? 0 : dayBegins(Math.floor(noon / DAY_MS) + later, plantZone.value);
  };
  return {
    user: asked("user", ""),
    contains: asked("contains", ""),
    refusedOnly: asked<string>("which", "all") === "refused",
    from: day("from", 0),
    to: day("to", 1),
  };
}

/** Both are sorted, the newest first. Where there is a gap between them, only the new ones are sure. */
export function joined(fresh: readonly Act[], known: readonly Act[]): readonly Act[] {
  const oldest = fresh.at(-1)?.number ?? 0;
  const hasGap = !known[0] || known[0].number < oldest;
  return hasGap ? fresh : [...fresh, ...known.filter((act) => act.number < oldest)];
}

export interface Acts extends Answer<ListActsReply> {
  /** Asks for the page after the last one; undefined: there is none. */
  older?: () => void;
  isBusy: boolean;
}

/** For one filter: another one needs a component of its own. */
export function useActs(filter: Filter): Acts {
  const newest = useAnswer((options) => api.audit.list({ ...filter, limit: PAGE }, options), [], EVERY_MS);
  const [known, setKnown] = useState<readonly Act[]>([]);
  const [isEnd, setEnd] = useState(false);
  const [isBusy, setBusy] = useState(false);
  if (!newest.value) return { ...newest, isBusy };
  const fresh = newest.value.acts;
  const acts = joined(fresh, known);
  const older = async () => {
    setBusy(true);
    const page = await api.audit.list({ ...filter, limit: PAGE, before: acts.at(-1)?.number }).catch(noted);
    if ("acts" in page) {
      setKnown([...acts, ...page.acts]);
      setEnd(page.acts.length < PAGE);
    }
    setBusy(false);
  };
  const isWhole = fresh.length < PAGE || (isEnd && acts.length > fresh.length);
  return { ...newest, value: { ...newest.value, acts: [...acts] }, older: isWhole ? undefined : () => void older(), isBusy };
}

/** The same for a sorted log: new acts may come anywhere, so all that is shown is asked for again. */
export function useSortedActs(filter: Filter, sort: string): Acts {
  const [pages, setPages] = useState(1);
  const ask = async (options: { signal: AbortSignal }) => {
    const all = await api.audit.list({ ...filter, sort, limit: PAGE }, options);
    for (let page = 1; page < pages; page++) {
      all.acts.push(...(await api.audit.list({ ...filter, sort, offset: page * PAGE, limit: PAGE }, options)).acts);
    }
    return all;
  };
  const sorted = useAnswer(ask, [pages]);
  const hasMore = (sorted.value?.acts.length ?? 0) >= pages * PAGE;
  return { ...sorted, older: hasMore ? () => setPages(pages + 1) : undefined, isBusy: false };
}

/** More than this is a task for the database. */
const FILE_MOST = 100_000;
const FILE_PAGE = 5_000;

/** All that fit, the newest first. */
export async function allActs(filter: Filter, onProgress: (rows: number) => void): Promise<Act[]> {
  const all: Act[] = [];
  while (all.length < FILE_MOST) {
    const { acts } = await api.audit.list({ ...filter, limit: FILE_PAGE, before: all.at(-1)?.number });
    all.push(...acts);
    onProgress(all.length);
    if (acts.length < FILE_PAGE) break;
  }
  return all;
}
