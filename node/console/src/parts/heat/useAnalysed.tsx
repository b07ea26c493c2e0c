// Results of the heat analysis change once a day, and from moment to moment while it catches up.
import { useEffect, useState } from "preact/hooks";
import { type Answer, current, useAnswer } from "../../api/answer";
import type { Analysis } from "../../api/generated/heat_pb";
import { energyUnit } from "../../api/plant";
import { w } from "./words";

const EVERY_MS = 60_000;
const CATCHING_UP_EVERY_MS = 5_000;

export function useAnalysed<T extends { analysis?: Analysis }>(call: (options: { signal: AbortSignal }) => Promise<T>, about: unknown[]): Answer<T> {
  const [everyMs, setEvery] = useState(EVERY_MS);
  const answer = useAnswer(call, [...about, energyUnit.value], everyMs);
  const analysis = answer.value?.analysis;
  const isBehind = answer.failure !== undefined || (analysis !== undefined && (analysis.waiting > 0 || !analysis.lastDay));
  useEffect(() => setEvery(isBehind ? CATCHING_UP_EVERY_MS : EVERY_MS), [isBehind]);
  // While the node is away, the shell says how old the page is.
  return answer.failure?.kind === "away" ? answer : current(answer);
}

export function CatchingUp({ analysis }: { analysis?: Analysis }) {
  if (!analysis?.waiting) return null;
  return (
    <p class="row small dim catching-up" role="status">
      <i class="spin" />
      {w.waiting(analysis.waiting)}
    </p>
  );
}
