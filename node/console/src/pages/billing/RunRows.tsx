import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Run } from "../../api/generated/billing_pb";
import { asked } from "../../browser/address";
import { at } from "../../browser/places";
import { statusName } from "../../codes/bills";
import { Answered } from "../../parts/Answered";
import { BillRows } from "../../parts/BillRows";
import { Choice } from "../../parts/Choice";
import { Pager } from "../../parts/Pager";
import { Compared } from "./Compared";
import { ROWS } from "./example";
import { Find } from "../../parts/Find";
import { wanted } from "./Paged";
import { w } from "./words";

const UNITS = ["kWh", "MWh", "GJ", "Gcal"];

export function RunRows({ run }: { run: Run }) {
  const statuses: [string, string][] = [["", w.all], ...["manual", "estimated", "held"].map((status): [string, string] => [status, statusName(status)])];
  if (run.corrects) statuses.push(["changed", w.changed]);
  const request = { run: run.id, status: asked<string>("status", ""), unit: asked<string>("unit", "kWh"), ...wanted() };
  const rows = useAnswer((options) => api.billing.listRunRows(request, options), [JSON.stringify(request), run.version]);
  return (
    <section class="stack live">
      <div class="row wrap billing-filters">
        <Find label={w.findRow} />
        <Choice name="status" label={w.status} chosen={request.status} among={statuses} />
        <Choice name="unit" label={w.unit} chosen={request.unit} among={UNITS.map((unit) => [unit, unit])} />
      </div>
      <Answered of={current(rows)} example={ROWS}>
        {({ rows, total, comparisons, earlier }) => (
          <>
            <Compared earlier={earlier} />
            {total === 0 ? (
              <p class="dim">{w.nothingFound}</p>
            ) : (
              <BillRows
                rows={rows.map(({ row }) => row!)}
                whole={run}
                comparisons={earlier && comparisons}
                previous={run.corrects ? rows.map(({ changed, previousUsedInUnit, row }) => (changed ? previousUsedInUnit : row!.usedInUnit)) : undefined}
                explained={(row) => at.explain({ run: String(run.id), meter: `#${row.meterId}` })}
              />
            )}
            <Pager total={total} />
          </>
        )}
      </Answered>
    </section>
  );
}
