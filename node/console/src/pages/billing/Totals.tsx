import type { Run } from "../../api/generated/billing_pb";
import { statusName } from "../../codes/bills";
import { money, number, roundedTotal, signed, total } from "../../format/number";
import { type Kind, Say } from "../../parts/Mark";
import { stateName, w } from "./words";

const MARKS: Readonly<Record<string, Kind>> = { drafting: "late", draft: "fill", issued: "sure" };

export function RunState({ run }: { run: Run }) {
  return <Say kind={MARKS[run.state] ?? "open"}>{stateName(run.state)}</Say>;
}

export function Totals({ run: { totals, corrects } }: { run: Run }) {
  if (!totals) return null;
  const statuses = (["measured", "manual", "estimated", "held"] as const).filter((status) => totals[status] > 0);
  const net = money(totals.differences, signed);
  const toPay = money(totals.balanceDifferences, signed);
  const hasBalances = Object.keys(totals.balanceDifferences).length > 0;
  return (
    <div class="tally billing-totals live">
      <div>
        <span>{w.amount}</span>
        <b>{money(totals.amounts)}</b>
        <span>{w.beforeTax}</span>
      </div>
      {corrects > 0 && (
        <div>
          <span>{w.difference}</span>
          <b>{hasBalances ? toPay : net}</b>
          {hasBalances && toPay !== net && <span>{w.ofCharges(net)}</span>}
          {!hasBalances && <span>{w.beforeTax}</span>}
          {totals.heatDifferenceKwh && <span>{signed(roundedTotal(totals.heatDifferenceKwh, "kWh"))} kWh</span>}
        </div>
      )}
      <div>
        <span>{w.heat}</span>
        <b>{totals.heatKwh ? `${total(totals.heatKwh, "kWh")} kWh` : w.unknownHeat}</b>
        {Number(totals.coolingKwh) > 0 && (
          <span>
            {w.cooling} {total(totals.coolingKwh, "kWh")} kWh
          </span>
        )}
      </div>
      <div>
        <span>{w.statements}</span>
        <b>{number(totals.statements)}</b>
      </div>
      <div>
        <span>{w.rows}</span>
        <b>{number(totals.rows)}</b>
        <span>{statuses.map((status) => `${number(totals[status])}\u00a0${statusName(status)}`).join(" · ")}</span>
      </div>
    </div>
  );
}
