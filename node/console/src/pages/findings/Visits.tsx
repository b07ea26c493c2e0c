// What visits have shown: of one finding, and in numbers of each kind.
import type { Visit, VisitCounts } from "../../api/generated/heat_pb";
import { kindName } from "../../codes/findings";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { Say } from "../../parts/Mark";
import { w } from "./words";

function Result({ result }: { result: string }) {
  if (result === "confirmed") return <Say kind="sure">{w.confirmed}</Say>;
  return result === "dismissed" ? <Say kind="ok">{w.dismissed}</Say> : <Say kind="open">{w.noResult}</Say>;
}

export function Visits({ visits }: { visits: readonly Visit[] }) {
  if (visits.length === 0) return null;
  return (
    <div class="panel">
      <h2 class="h2">{w.visits}</h2>
      <ol class="visits small">
        {visits.toReversed().map(({ result, note, by, at }) => (
          <li key={`${at} ${by}`}>
            <b class="b">
              <Result result={result} />
            </b>
            {note && <p>{note}</p>}
            <p class="faint">{`${by}, ${when(at)}`}</p>
          </li>
        ))}
      </ol>
    </div>
  );
}

/** It tells how far each rule can be trusted in this plant. */
export function VisitsByKind({ visits }: { visits: Readonly<Record<string, VisitCounts>> }) {
  const kinds = Object.entries(visits).filter(([, { confirmed, dismissed }]) => confirmed + dismissed > 0);
  if (kinds.length === 0) return null;
  return (
    <section class="sec visit-counts live">
      <h2 class="h2">{w.shown}</h2>
      <table class="tbl">
        <thead>
          <tr>
            <th>{w.kind}</th>
            <th class="num">{w.confirmed}</th>
            <th class="num">{w.dismissed}</th>
          </tr>
        </thead>
        <tbody>
          {kinds
            .toSorted(([a], [b]) => kindName(a).localeCompare(kindName(b)))
            .map(([kind, { confirmed, dismissed }]) => (
              <tr key={kind}>
                <td>{kindName(kind)}</td>
                <td class="num">{number(confirmed)}</td>
                <td class="num">{number(dismissed)}</td>
              </tr>
            ))}
        </tbody>
      </table>
    </section>
  );
}
