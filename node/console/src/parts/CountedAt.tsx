// Says how old the ledger's sums are, if the cluster is behind with counting.
import { now } from "../format/clock";
import { when } from "../format/time";
import { words } from "../language/words";

/** The sums of a large plant are usually up to so old. */
const USUAL_AGE_MS = 3 * 60_000;

const w = words({
  counted: (at: string) => [
    `Counted at ${at}. Later readings are not included yet.`,
    `统计于 ${at}，之后的抄表尚未计入。`,
    `Stand ${at}. Spätere Ablesungen sind noch nicht enthalten.`,
  ],
});

export function CountedAt({ at = 0 }: { at?: number }) {
  return at > 0 && now() - at > USUAL_AGE_MS ? <p class="small warn">{w.counted(when(at))}</p> : null;
}
