// Asks the cluster for what a component shows:
//     const line = useAnswer(() => api.lines.get({ name }), [name]);
// and <Answered of={line} example={..}> shows it in all its states.
import { useEffect, useRef, useState } from "preact/hooks";
import type { Failure } from "./failure";
import { noted, outdatedSaves } from "./session";

export interface Answer<T> {
  /** The last one. It stays while the next is on its way. */
  value?: T;
  /** Why there is none. */
  failure?: Failure;
  again(): void;
}

/** After so long an answer is not waited for any more, and the question is repeated. */
const ANSWER_MAX_MS = 60_000;

type Call<T> = (options: { signal: AbortSignal }) => Promise<T>;

/**
 * Asks when the component appears, when one of `about` changes, and then every `everyMs` while somebody looks. It does not
 * ask again while an answer is on its way: on a slow connection none would ever arrive.
 */
export function useAnswer<T>(call: Call<T>, about: unknown[], everyMs?: number): Answer<T> {
  const [answer, setAnswer] = useState<{ value?: T; failure?: Failure }>({});
  const [turn, setTurn] = useState(0);
  const isAsking = useRef(false);
  const again = () => setTurn((turn) => turn + 1);
  useEffect(() => {
    const stop = new AbortController();
    const take: typeof setAnswer = (next) => {
      if (stop.signal.aborted) return;
      isAsking.current = false;
      setAnswer(next);
    };
    isAsking.current = true;
    call({ signal: stop.signal }).then(
      (value) => take({ value }),
      (error: unknown) => take((last) => ({ value: last.value, failure: noted(error) })),
    );
    // A connection may break without a word.
    const limit = setTimeout(() => (isAsking.current = false), ANSWER_MAX_MS);
    return () => {
      stop.abort();
      clearTimeout(limit);
    };
  }, [...about, turn, outdatedSaves.value]);
  useEffect(() => {
    if (!everyMs) return;
    const timer = setInterval(() => document.hidden || isAsking.current || again(), everyMs);
    return () => clearInterval(timer);
  }, [everyMs]);
  return { ...answer, again };
}

/** Without the last value once a question has failed: for lists in which it would pass for the answer to another question. */
export const current = <T>(answer: Answer<T>): Answer<T> => (answer.failure ? { ...answer, value: undefined } : answer);
