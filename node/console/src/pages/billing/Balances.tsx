// What became of the heat of a run: in total, and in each building.
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Balance, Run } from "../../api/generated/billing_pb";
import { counterName } from "../../codes/bills";
import { total } from "../../format/number";
import { Answered } from "../../parts/Answered";
import { BALANCES } from "./example";
import { Find, Pager, wanted } from "./Paged";
import { w } from "./words";

const AMOUNTS = ["meteredKwh", "billedKwh", "lossesKwh", "vacantKwh", "notBilledKwh"] as const;

export function Balances({ run }: { run: Run }) {
  const request = { run: run.id, ...wanted() };
  const answer = useAnswer((options) => api.billing.listBalances(request, options), [JSON.stringify(request), run.version]);
  const sums = run.totals?.balances ?? [];
  const row = (balance: Balance, name: string) => (
    <tr key={`${name} ${balance.counter}`}>
      <td>
        <span class="med">{name}</span>
        {sums.length > 1 && <span class="under">{counterName(balance.counter)}</span>}
        {balance.notBilledMeters.length > 0 && <span class="under">{w.notBilledMeters(balance.notBilledMeters.join(", "))}</span>}
      </td>
      {AMOUNTS.map((amount) => (
        <td key={amount} class="num">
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
            <div class="scroll">
              <table class="tbl">
                <thead>
                  <tr>
                    <th>{w.building}</th>
                    {AMOUNTS.map((amount) => (
                      <th key={amount} class="num">
                        {w[amount]}
                      </th>
                    ))}
                  </tr>
                </thead>
                <tbody>
                  {sums.map((sum) => row(sum, w.allBuildings))}
                  {balances.map((balance) => row(balance, balance.path || w.noPlace))}
                </tbody>
              </table>
            </div>
            <Pager total={total} />
          </>
        )}
      </Answered>
    </section>
  );
}
