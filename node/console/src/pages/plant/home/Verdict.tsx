// The cluster's verdict on a home: its first sentence in large type, then what to do, then what else holds.
import type { Home, Verdict as Said } from "../../../api/generated/homes_pb";
import { at } from "../../../browser/places";
import { VERDICTS } from "../../../codes/generated/catalogue";
import { remedy, say } from "../../../codes/say";
import { said } from "../../../language/words";
import { type Kind, Mark } from "../../../parts/Mark";
import { w } from "./words";

const MARKS: Readonly<Record<string, Kind>> = { cold: "miss", unknown: "late", idle: "open", heated: "sure" };

/** Returns its sentence, and that on who ordered it. */
function sentences(verdict: Said): [string, string] {
  const { order, text } = verdict;
  // The cluster's own text ends with that of the order.
  const own = say(VERDICTS, verdict) ?? text.slice(0, text.length - (order?.text.length ?? 0)).trim();
  return [own, order ? (say(VERDICTS, order) ?? order.text) : ""];
}

export function Verdict({ home: { state, verdicts, history } }: { home: Home }) {
  const [first, ...others] = verdicts;
  if (!first) return null;
  const [answer, ordered] = sentences(first);
  const step = remedy(VERDICTS, first) ?? first.remedy;
  const meter = first.parameters.meter ?? (first.order && history.find(({ command }) => command?.action.startsWith("valve-"))?.meter);
  return (
    <div class={`verdict live is-${state}`} role="status">
      <Mark kind={MARKS[state] ?? "open"} />
      <div>
        <p class="first">{answer}</p>
        {ordered && <p>{ordered}</p>}
        {others.map((other) => (
          <p key={other.text}>{sentences(other).join(said([" ", "", " "]))}</p>
        ))}
        {(step || meter) && (
          <p class="step">
            {step}{" "}
            {meter && (
              <a class="link" href={at.meter(meter)}>
                {w.toMeter(meter)}
              </a>
            )}
          </p>
        )}
      </div>
    </div>
  );
}
