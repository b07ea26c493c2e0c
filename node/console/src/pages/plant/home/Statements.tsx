// The statements of a home, whoever lived there. Each leads to its explanation.
import type { StatementOfRun } from "../../../api/generated/delivery_pb";
import { at } from "../../../browser/places";
import { knownHeat, named } from "../../../codes/bills";
import { RUN_STATES } from "../../../codes/generated/words";
import { period } from "../../../format/days";
import { decimal, total } from "../../../format/number";
import { useFirstRows } from "./useFirstRows";
import { w } from "./words";

const SHOWN = 4;

const stateName = named(RUN_STATES);

export function Statements({ statements }: { statements: readonly StatementOfRun[] }) {
  const { rows, more } = useFirstRows(statements, SHOWN);
  return (
    <div class="scroll live home-statements">
      <table class="tbl stacked" data-list>
        <thead>
          <tr>
            <th>{w.period}</th>
            <th>{w.resident}</th>
            <th class="num">{w.heat}</th>
            <th class="num">{w.total}</th>
          </tr>
        </thead>
        <tbody>{rows.map(row)}</tbody>
      </table>
      {more}
    </div>
  );
}

function row({ run, statement }: StatementOfRun) {
  if (!run || !statement) return null;
  const href = at.explain({ run: String(run.id), statement: statement.key });
  return (
    <tr key={href} data-href={href} class={run.correctedBy ? "dim" : undefined}>
      <td class="own">
        <a class="med" href={href}>
          {period(statement)}
        </a>
        <span class="under">{[statement.number, run.correctedBy ? w.corrected : stateName(run.state)].filter(Boolean).join(" · ")}</span>
      </td>
      <td class="grows">{statement.name || statement.account || w.vacant}</td>
      <td class="num nowrap">
        {total(knownHeat(statement), "kWh")}
        <span class="u">kWh</span>
      </td>
      <td class="num nowrap b">
        {statement.problems.length > 0 ? w.hasProblems : decimal(statement.total)}
        <span class="u">{statement.problems.length === 0 && statement.currency}</span>
      </td>
    </tr>
  );
}
