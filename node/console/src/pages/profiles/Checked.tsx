// What the check of a profile has found.
import type { CheckProfileReply, GoldenResult, TriedTelegram } from "../../api/generated/admin_pb";
import { doubtName } from "../../codes/doubts";
import { missedName } from "../../codes/missed";
import { rowText } from "../../codes/rows";
import { term } from "../../codes/terms";
import { type Fact, Facts } from "../../parts/Facts";
import { Say } from "../../parts/Mark";
import { Telegram } from "../../parts/Telegram";
import { Values } from "../../parts/Values";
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
      {ok && <p class="small dim">{w.install}</p>}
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

function Tried({ tried: { reading, unread, refusal }, dialect }: { tried: TriedTelegram; dialect: string }) {
  if (!reading) return null;
  const lines = (name: string, all: string[], look = ""): Fact | undefined =>
    all.length > 0
      ? [
          name,
          all.map((line) => (
            <p key={line} class={look}>
              {line}
            </p>
          )),
        ]
      : undefined;
  const values = reading.values.map(({ quantity, value, unit }) => `${quantity} = ${value} ${unit}`);
  if (reading.valve) values.push(`valve = ${reading.valve}`);
  if (reading.meterTime) values.push(`meter_time = ${reading.meterTime}`);
  return (
    <>
      <h2 class="h2">{refusal || reading.missed ? w.noReading : w.reading}</h2>
      {refusal && <p class="bad">{rowText(refusal)}</p>}
      {reading.missed && <p class="bad">{missedName(reading.missed)}</p>}
      {reading.values.length > 0 && <Values readings={[reading]} />}
      {!refusal && <Facts of={[lines(w.values, values, "mono"), lines(w.flags, reading.doubts.map(doubtName)), lines(w.unread, unread, "mono")]} />}
      {reading.raw.length > 0 && (
        <details open={Boolean(refusal)}>
          <summary class="small">{w.bytes}</summary>
          <Telegram data={reading.raw} dialect={dialect} />
        </details>
      )}
    </>
  );
}
