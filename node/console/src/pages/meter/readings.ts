// The readings of one meter: what the database has, and what comes from now on.
import { useEffect, useState } from "preact/hooks";
import type { Answer } from "../../api/answer";
import { api } from "../../api/client";
import type { Failure } from "../../api/failure";
import type { Reading } from "../../api/generated/admin_pb";
import { noted } from "../../api/session";
import { now } from "../../format/clock";

const DAY = 86_400_000;
/** The cluster lists no more at once; the newest come first. */
export const MOST = 10_000;
/** From the end of a stream to the next one. */
const PAUSE_MS = 5_000;

type Take = (readings: Reading[]) => void;

/** Gives all readings again whenever one has come, until the stream ends. */
async function follow(meter: string, days: number, signal: AbortSignal, take: Take): Promise<void> {
  const known = new Map<string, Reading>();
  // The mark of a missed slot has the same key as the reading that replaces it.
  const keep = (reading: Reading) => known.set(`${reading.slot} ${reading.kind}`, reading);
  const show = () => take([...known.values()].sort((a, b) => a.bookedAt - b.bookedAt));
  let isListed = false;
  // It begins before the list is asked for: nothing comes between them.
  const watch = async () => {
    for await (const reading of api.readings.watch({ meter }, { signal })) {
      keep(reading);
      if (isListed) show();
    }
  };
  const list = async () => {
    const { readings } = await api.readings.list({ meter, from: now() - days * DAY, limit: MOST }, { signal });
    for (const reading of readings) if (!known.has(`${reading.slot} ${reading.kind}`)) keep(reading);
    isListed = true;
    show();
  };
  await Promise.all([list(), watch()]);
}

/** By slot, the newest last. */
export function useReadings(meter: string, days: number): Answer<Reading[]> {
  const [answer, setAnswer] = useState<{ value?: Reading[]; failure?: Failure }>({});
  const [turn, setTurn] = useState(0);
  const again = () => setTurn((turn) => turn + 1);
  useEffect(() => {
    const stop = new AbortController();
    let timer: ReturnType<typeof setTimeout>;
    const take = (value: Reading[]) => stop.signal.aborted || setAnswer({ value });
    const fail = (error: unknown) => stop.signal.aborted || setAnswer(({ value }) => ({ value, failure: noted(error) }));
    void follow(meter, days, stop.signal, take)
      .catch(fail)
      .then(() => stop.signal.aborted || (timer = setTimeout(again, PAUSE_MS)));
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [meter, days, turn]);
  return { ...answer, again };
}
