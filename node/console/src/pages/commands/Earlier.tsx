// What was asked for before, and what became of it.
import { actionName, stateName } from "../../codes/actions";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { Say } from "../../parts/Mark";
import { headingOf } from "../../parts/headingOf";
import { type SortKeys, sortedBy } from "../../parts/SortHeading";
import { type Asked, type Recent, toAsked } from "./asked";
import { inOrder, outcome, worst } from "./outcomes";
import { w } from "./words";

const KEYS: SortKeys<Asked> = {
  at: ({ at }) => at,
  action: ({ action }) => actionName(action),
  meters: ({ selector, meter }) => selector || meter,
  result: ({ states }) => Object.keys(states).join(),
  by: ({ by }) => by,
};

export function Earlier({ asked, before, historyError, onOlder }: Recent & { onOlder: () => void }) {
  const Heading = headingOf(before === 0);
  return (
    <>
      {historyError && <p class="small warn">{w.noHistory(historyError)}</p>}
      {asked.length === 0 ? (
        <p class="sub">{w.none}</p>
      ) : (
        <div class="scroll live">
          <table class="tbl" data-list>
            <thead>
              <tr>
                <Heading by="at" usual="-at">{w.askedAt}</Heading>
                <Heading by="action">{w.action}</Heading>
                <Heading by="meters" class="wide">{w.meters}</Heading>
                <Heading by="result">{w.result}</Heading>
                <Heading by="by" class="wide">{w.by}</Heading>
              </tr>
            </thead>
            <tbody>
              {(before === 0 ? sortedBy(asked, KEYS) : asked).map((one) => (
                <Row key={one.id} asked={one} />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {before > 0 && (
        <button class="btn bare more" onClick={onOlder}>
          {w.older}
        </button>
      )}
    </>
  );
}

function Row({ asked }: { asked: Asked }) {
  const href = toAsked(asked.id);
  return (
    <tr data-href={href}>
      <td class="moment">{when(asked.at)}</td>
      <td>
        <a class="med" href={href}>
          {actionName(asked.action)}
        </a>
        <span class="narrow tiny faint">{meters(asked)}</span>
      </td>
      <td class="wide">{meters(asked)}</td>
      <td>
        <Result asked={asked} />
      </td>
      <td class="wide dim">{asked.by}</td>
    </tr>
  );
}

function meters({ meters, selector, meter }: Asked): string {
  if (selector) return w.ofMany(meters, selector);
  // Only of what the cluster has forgotten it is not known how many there were.
  if (!meter) return w.count(meters);
  return meters > 1 ? w.atLeast(meters, meter) : meter;
}

export function Result({ asked: { states, meters, detail } }: { asked: Asked }) {
  const parts = inOrder(states);
  const each = parts.map(([state, count]) => (meters > 1 ? `${number(count)} ${stateName(state)}` : stateName(state)));
  return (
    <span class="wrapped">
      <Say kind={outcome(worst(states)).mark}>{each.join(w.comma)}</Say> {detail && <span class="dim">{detail}</span>}
    </span>
  );
}
