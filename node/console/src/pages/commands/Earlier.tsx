// What was asked for before, and what became of it.
import { actionName, heldStateName } from "../../codes/actions";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { Say } from "../../parts/Mark";
import { Pager } from "../../parts/Pager";
import { SortHeading } from "../../parts/SortHeading";
import { detailText } from "../../parts/Values";
import { type Asked, type Recent, toAsked } from "./asked";
import { inOrder, outcome, worst } from "./outcomes";
import { askedState } from "./StateFilter";
import { w } from "./words";

export function Earlier({ asked, total, historyError }: Recent) {
  return (
    <>
      {historyError && <p class="small warn">{w.noHistory(historyError)}</p>}
      {asked.length === 0 ? (
        <p class="sub">{askedState() ? w.noneWithResult : w.none}</p>
      ) : (
        <div class="scroll live">
          <table class="tbl" data-list>
            <thead>
              <tr>
                <SortHeading by="at" usual="-at">{w.askedAt}</SortHeading>
                <SortHeading by="action">{w.action}</SortHeading>
                <SortHeading by="meters" class="wide">{w.meters}</SortHeading>
                <SortHeading by="result">{w.result}</SortHeading>
                <SortHeading by="by" class="wide">{w.by}</SortHeading>
              </tr>
            </thead>
            <tbody>
              {asked.map((one) => (
                <Row key={one.id} asked={one} />
              ))}
            </tbody>
          </table>
        </div>
      )}
      <Pager total={total} />
    </>
  );
}

function Row({ asked }: { asked: Asked }) {
  const href = toAsked(asked.id);
  return (
    <tr data-href={href}>
      <td class="moment">{when(asked.askedAt)}</td>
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
      <td class="wide dim">{asked.askedBy}</td>
    </tr>
  );
}

function meters({ meters, selector, meter }: Asked): string {
  return meter || (selector ? w.ofMany(meters, selector) : w.count(meters));
}

export function Result({ asked: { states, meters, detail, hold } }: { asked: Asked }) {
  const parts = inOrder(states);
  const each = parts.map(([state, count]) => (meters > 1 ? `${number(count)} ${heldStateName(state, hold)}` : heldStateName(state, hold)));
  return (
    <span class="wrapped">
      <Say kind={outcome(worst(states)).mark}>{each.join(w.comma)}</Say> {detail && !hold && <span class="dim">{detailText(detail)}</span>}
    </span>
  );
}
