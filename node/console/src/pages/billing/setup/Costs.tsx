import { useState } from "preact/hooks";
import { current, useAnswer } from "../../../api/answer";
import { api, because } from "../../../api/client";
import { Billing, type Cost, type CostSum } from "../../../api/generated/billing_pb";
import { partName } from "../../../codes/bills";
import { period } from "../../../format/days";
import { price } from "../../../format/number";
import { Act } from "../../../parts/Act";
import { Answered } from "../../../parts/Answered";
import { Ask } from "../../../parts/Ask";
import { Head } from "../../../parts/Head";
import { Pager } from "../../../parts/Pager";
import { pathText } from "../../../parts/placeNames";
import { COSTS } from "../example";
import { Buttons, List } from "../List";
import { Find } from "../../../parts/Find";
import { wanted } from "../Paged";
import { w as billing } from "../words";
import { SetCost } from "./SetCost";
import { costKindName, w } from "./words";

const { setCost, removeCost } = Billing.method;

const SORTS = /^-?(place|name|part|from|amount)$/;

/** Without a cost a new one is added. */
interface Open {
  cost?: Cost;
  isRemoval?: boolean;
}

export function Costs() {
  const asked = wanted();
  // The order in the address may be that of the tariffs above.
  const request = { ...asked, sort: SORTS.test(asked.sort) ? asked.sort : "" };
  const answer = useAnswer((options) => api.billing.listCosts(request, options), [JSON.stringify(request)]);
  const [open, setOpen] = useState<Open>();
  const [last, setLast] = useState<Cost>();
  const close = () => {
    setOpen(undefined);
    answer.again();
  };
  const removed = open?.isRemoval && open.cost;
  return (
    <>
      <Head title={billing.costs} answer={w.costsText} acts={[setCost]}>
        <Act call={setCost} look="main" onClick={() => setOpen({})}>
          {w.addCost}
        </Act>
      </Head>
      <section class="stack billing-top live">
        <Find label={w.findCost} />
        <Answered of={current(answer)} example={COSTS}>
          {({ costs, total, sums }) => (
            <>
              {total > 0 ? <CostTable costs={costs} onOpen={setOpen} /> : <p class="dim">{request.search ? billing.nothingFound : w.noCosts}</p>}
              <Pager total={total} />
              {sums.length > 0 && <Sums sums={sums} />}
            </>
          )}
        </Answered>
      </section>
      {open && !removed && <SetCost known={open.cost} last={last} onSaved={setLast} onClose={close} />}
      {removed && (
        <Ask
          title={w.removeCostTitle(removed.name, pathText(removed))}
          sub={w.removeText}
          facts={[[billing.period, period(removed)]]}
          leave={w.keep}
          act={w.removeAct}
          isRisky
          onAct={(reason) => api.billing.removeCost({ place: removed.place, name: removed.name, from: removed.from }, because(reason))}
          onClose={close}
        />
      )}
    </>
  );
}

function CostTable({ costs, onOpen }: { costs: readonly Cost[]; onOpen: (open: Open) => void }) {
  const row = (cost: Cost) => (
    <tr key={JSON.stringify([cost.place, cost.name, cost.from])}>
      <td class="med own">{pathText(cost)}</td>
      <td class="own">
        {cost.name}
        <span class="under">{costKindName(cost.kind)}</span>
      </td>
      <td class="own dim">{partName(cost.part)}</td>
      <td class="grows dim">{period(cost)}</td>
      <td class="num nowrap">
        {price(cost.amount)} {cost.currency}
      </td>
      <Buttons>
        <Act call={removeCost} look="bare" onClick={() => onOpen({ cost, isRemoval: true })}>
          {w.remove}
        </Act>
        <Act call={setCost} look="bare" onClick={() => onOpen({ cost })}>
          {w.change}
        </Act>
      </Buttons>
    </tr>
  );
  return (
    <List
      columns={[
        ["place", billing.building],
        ["name", w.cost],
        ["part", w.part],
        ["from", billing.period],
        ["amount", billing.amount, "num"],
      ]}
      usual="place"
    >
      {costs.map(row)}
    </List>
  );
}

function Sums({ sums }: { sums: readonly CostSum[] }) {
  return (
    <table class="tbl billing-sums">
      <caption class="small dim billing-caption">{w.costSums}</caption>
      <thead>
        <tr>
          <th>{billing.building}</th>
          <th>{w.year}</th>
          <th class="num">{billing.amount}</th>
          <th class="num">{w.yearBefore}</th>
        </tr>
      </thead>
      <tbody>
        {sums.map(({ path, year, currency, amount, earlier }) => (
          <tr key={`${path} ${year} ${currency}`}>
            <td>{path}</td>
            <td>{year}</td>
            <td class="num nowrap b">
              {price(amount)} {currency}
            </td>
            <td class="num dim">{price(earlier)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
