// The newest readings with a quality flag. Each row leads to its meter.
import { useState } from "preact/hooks";
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { type Reading, ReadingSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { at } from "../../browser/places";
import { doubtName } from "../../codes/doubts";
import { missedName } from "../../codes/missed";
import { when } from "../../format/time";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { measured, newest, unitOf } from "../../parts/measured";
import { w } from "./words";

const ROWS = 100;
const ROWS_MAX = 1_000;
/** The first of these that a meter has is shown. */
const MAIN = ["energy", "cooling_energy", "volume", "allocator_units", "room_temp"] as const;
const EXAMPLE = [1, 2, 3, 4, 5].map((slot) => message(ReadingSchema, { meter: "S1-12-301", slot, doubts: ["jump"] }));

export function FlaggedList({ flag, ...wanted }: { from: number; to: number; selector: string; flag: string }) {
  const [limit, setLimit] = useState(ROWS);
  const request = { ...wanted, limit, flagged: !flag, flags: flag ? [flag] : [] };
  const found = useAnswer(async (options) => (await api.readings.list(request, options)).readings, [JSON.stringify(request)]);
  const isCut = found.value?.length === limit;
  return (
    <>
      <Answered of={current(found)} example={EXAMPLE}>
        {(readings) => (readings.length > 0 ? <Table readings={readings} /> : <Blank title={w.noFlagged}>{!wanted.selector && w.archived}</Blank>)}
      </Answered>
      {isCut && limit < ROWS_MAX && (
        <button type="button" class="btn save" onClick={() => setLimit(ROWS_MAX)}>
          {w.older}
        </button>
      )}
      {isCut && limit === ROWS_MAX && <p class="small dim save">{w.newestOnly(limit)}</p>}
    </>
  );
}

function Table({ readings }: { readings: readonly Reading[] }) {
  return (
    <div class="scroll">
      <table class="tbl pad stacked" data-list>
        <thead>
          <tr>
            <th>{w.meter}</th>
            <th>{w.slot}</th>
            <th class="num">{w.register}</th>
            <th>{w.flag}</th>
          </tr>
        </thead>
        <tbody>
          {readings.map((reading) => (
            <Row key={[reading.meterId, reading.slot, reading.kind, reading.missed].join()} reading={reading} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Row({ reading }: { reading: Reading }) {
  const name = reading.meter || `#${reading.meterId}`;
  return (
    <tr data-href={at.meter(name)}>
      <td>
        <a class="med" href={at.meter(name)}>
          {name}
        </a>
      </td>
      <td class="moment">{when(reading.slot)}</td>
      <td class="num">{mainValue(reading)}</td>
      <td class="own">{reading.missed ? w.rejected(missedName(reading.missed)) : reading.doubts.map(doubtName).join(" · ")}</td>
    </tr>
  );
}

function mainValue(reading: Reading): string | undefined {
  for (const quantity of MAIN) {
    const value = measured(reading, quantity);
    if (value !== undefined) return `${newest([value])} ${unitOf(quantity)}`;
  }
}
