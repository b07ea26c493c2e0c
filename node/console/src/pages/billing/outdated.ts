// Which issued runs would come out otherwise now.
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Outdated, Run } from "../../api/generated/billing_pb";

/** The node calculates parts of the issued runs again for it. */
const EVERY_MS = 900_000;

/** By the number of the run. `only` is one of `runs`, or 0 for all. */
export function useOutdated(runs: readonly Run[], only = 0): ReadonlyMap<number, Outdated | undefined> {
  const inForce = runs.filter(({ state, correctedBy }) => state === "issued" && !correctedBy).map(({ id }) => id);
  const ask = async (options: { signal: AbortSignal }) => (inForce.length > 0 ? (await api.billing.listOutdatedRuns({ run: only }, options)).runs : []);
  const found = useAnswer(ask, [inForce.join()], EVERY_MS).value ?? [];
  return new Map(found.filter(({ id }) => inForce.includes(id)).map(({ id, outdated }) => [id, outdated]));
}
