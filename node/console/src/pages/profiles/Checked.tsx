// What the check of a profile has found.
import type { CheckProfileReply, GoldenResult } from "../../api/generated/admin_pb";
import { rowText } from "../../codes/rows";
import { term } from "../../codes/terms";
import { type Fact, Facts } from "../../parts/Facts";
import { Say } from "../../parts/Mark";
import { Tried } from "../../parts/Tried";
import { w } from "./words";

export function Checked({ reply, onLine }: { reply: CheckProfileReply; onLine: (line: number) => void }) {
  const { refusal, name, ok, golden, tried } = reply;
  if (refusal) {
    return (
      <>
        <h2 class="h2">{w.refused}</h2>
        <p class="bad">{rowText(refusal)}</p>
        {refusal.row > 0 && (
          <button type="button" class="btn" onClick={() => onLine(refusal.row)}>
            {w.showLine(refusal.row)}
          </button>
        )}
      </>
    );
  }
  return (
    <>
      <h2 class="h2">{ok ? w.passes(name) : w.fails(name)}</h2>
      <Facts of={[[w.recognisedBy, reply.recognisedBy || (reply.generic ? w.everyOther : w.nameOnly)], ...golden.map(testFact)]} />
      {!ok && golden.length === 0 && <p class="bad">{w.untested}</p>}
      {tried && <Tried tried={tried} dialect={reply.dialect} />}
    </>
  );
}

const testFact = ({ action, differences }: GoldenResult, index: number): Fact => [
  w.test(index + 1, term(action)),
  <>
    {differences.length > 0 ? <Say kind="miss">{w.differs}</Say> : <Say kind="sure">{w.agrees}</Say>}
    {differences.map(({ what, expected, got }) => (
      <p key={what + got}>{w.difference(what, expected, got)}</p>
    ))}
  </>,
];
