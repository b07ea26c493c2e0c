// What became of the heat of a run: in total, and in each building.
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Balance, Run } from "../../api/generated/billing_pb";
import { counterName } from "../../codes/bills";
import { total } from "../../format/number";
import { Answered } from "../../parts/Answered";
import { Pager } from "../../parts/Pager";
import { pathText } from "../../parts/placeNames";
import { BALANCES } from "./example";
import { type Column, List, withUnit } from "./List";
import { Find } from "../../parts/Find";
import { wanted } from "./Paged";
import { w } from "./words";

/** The first is the sum of the others. Each with the name by which the cluster sorts. */
export const AMOUNTS = [
  ["meteredKwh", "metered"],
  ["billedKwh", "billed"],
  ["lossesKwh", "losses"],
  ["vacantKwh", "vacant"],
  ["notBilledKwh", "not-billed"],
] as const;

export function Balances({ run }: { run: Run }) {
  const request = { run: run.id, ...wanted() };
  const answer = useAnswer((options) => api.billing.listBalances(request, options), [JSON.stringify(request), run.version]);
  const sums = run.totals?.balances ?? [];
  const row = (balance: Balance, name: string) => (
    <tr key={`${name} ${balance.counter}`}>
      <td class="own">
        <span class="b">{name}</span>
        {sums.length > 1 && <span class="under">{counterName(balance.counter)}</span>}
        {balance.notBilledMeters.length > 0 && <span class="under">{w.notBilledMeters(balance.notBilledMeters.join(", "))}</span>}
      </td>
      {AMOUNTS.map(([amount]) => (
        <td key={amount} class="num billing-named">
          <span class="on-phone dim">{w[amount]}</span>
          {total(balance[amount], "kWh")}
        </td>
      ))}
    </tr>
  );
  return (
    <section class="stack live">
      <div class="row wrap">
        <Find label={w.findBuilding} />
      </div>
      <Answered of={current(answer)} example={BALANCES}>
        {({ balances, total }) => (
          <>
            <List columns={[["place", w.building], ...AMOUNTS.map(([amount, by]): Column => [by, withUnit(w[amount], "kWh"), "num"])]} usual="place" leads>
              {sums.map((sum) => row(sum, w.allBuildings))}
              {balances.map((balance) => row(balance, pathText(balance) || w.noPlace))}
            </List>
            <Pager total={total} />
          </>
        )}
      </Answered>
    </section>
  );
}
