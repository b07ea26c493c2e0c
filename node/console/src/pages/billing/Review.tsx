// The review queue of a draft: its held rows, and beside them the meter of one, where the row is settled.
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { BillRow } from "../../api/generated/admin_pb";
import type { Run } from "../../api/generated/billing_pb";
import { asked, changed } from "../../browser/address";
import { reasonsText } from "../../codes/bills";
import { Answered } from "../../parts/Answered";
import { rowKey } from "../../parts/BillRows";
import { Pager } from "../../parts/Pager";
import { pathText } from "../../parts/placeNames";
import { EXPLANATION, ROWS } from "./example";
import { type Changes, useChanges } from "./explain/changes";
import { MeterPanel } from "./explain/MeterPanel";
import { Find } from "../../parts/Find";
import { wanted } from "./Paged";
import { w } from "./words";

export function Review({ run, onChange }: { run: Run; onChange: () => void }) {
  const changes = useChanges(run, onChange);
  const request = { run: run.id, status: "held", ...wanted() };
  const held = useAnswer((options) => api.billing.listRunRows(request, options), [JSON.stringify(request), run.version]);
  return (
    <>
      {changes.note}
      <Answered of={current(held)} example={ROWS}>
        {({ rows, total }) =>
          total === 0 && !request.search ? (
            <p class="dim">{w.noHeld}</p>
          ) : (
            <Queue run={run} rows={rows.map(({ row }) => row!)} total={total} changes={changes} />
          )
        }
      </Answered>
    </>
  );
}

function Queue({ run, rows, total, changes }: { run: Run; rows: readonly BillRow[]; total: number; changes: Changes }) {
  const picked = rows.find((row) => rowKey(row) === asked("row", ""));
  const shown = picked ?? rows[0];
  return (
    <div class={`pane billing-queue ${picked ? "pick" : ""}`}>
      <div class="side stack">
        <Find label={w.findRow} />
        {total === 0 && <p class="dim">{w.nothingFound}</p>}
        <nav class="live" aria-label={w.heldRows} data-list>
          {rows.map((row) => (
            <a key={rowKey(row)} href={changed({ row: rowKey(row) })} aria-current={row === shown ? "true" : undefined}>
              <span class="t">{row.meter}</span>
              <span class="dim">{row.account}</span>
              <small>{pathText(row)}</small>
              <small>{reasonsText(row.remarks)}</small>
            </a>
          ))}
        </nav>
        <Pager total={total} />
      </div>
      <section>
        <a class="back link small" href={changed({ row: undefined })}>
          {w.toQueue}
        </a>
        {shown && <Held key={`${shown.meterId} ${shown.counter}`} run={run} row={shown} changes={changes} />}
      </section>
    </div>
  );
}

function Held({ run, row, changes }: { run: Run; row: BillRow; changes: Changes }) {
  const explanation = useAnswer((options) => api.billing.explainAmount({ run: run.id, meter: `#${row.meterId}` }, options), [run.version, changes.count]);
  return (
    <Answered of={current(explanation)} example={EXPLANATION}>
      {({ meters }) => {
        const meter = meters.find(({ meterId, counter }) => meterId === row.meterId && counter === row.counter) ?? meters[0];
        return meter && <MeterPanel meter={meter} changes={changes} />;
      }}
    </Answered>
  );
}
