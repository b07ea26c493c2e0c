// A statement: each charge with its calculation, and how the building's meter was shared.
import type { AskedAmount, Share, Statement, YearChange } from "../../../api/generated/billing_pb";
import { counterName, remarksText } from "../../../codes/bills";
import { capital } from "../../../codes/problems";
import { period } from "../../../format/days";
import { decimal, signed } from "../../../format/number";
import { LANGUAGES } from "../../../language/words";
import { AccountLink } from "../../../parts/AccountLinks";
import { Status } from "../../../parts/BillRows";
import { pathText } from "../../../parts/placeNames";
import { useDownloads } from "../Downloads";
import { w as billing } from "../words";
import { BuildingCosts } from "./BuildingCosts";
import { basis, calculation } from "./calculation";
import { itemName, w } from "./words";

interface Props {
  run: number;
  statement: Statement;
  yearChange?: YearChange;
  asked?: AskedAmount;
}

export function StatementPanel({ run, statement, yearChange, asked }: Props) {
  const { key, path, account, name, area, days, charges, shares, problems, currency } = statement;
  const { button, line } = useDownloads(run);
  const sum = (text: string, amount: string, look = "") => (
    <tr key={text} class={look}>
      <td colSpan={2}>{text}</td>
      <td class="num nowrap">{amount}</td>
    </tr>
  );
  return (
    <article class="billing-statement stack live">
      <div>
        <h2 class="h2 later">
          {path && `${pathText(statement)} · `}
          {account ? <AccountLink account={account} /> : billing.noAccount}
          {name && ` · ${name}`}
        </h2>
        <p class="row wrap small dim billing-state">
          <Status status={statement.status} />
          {[statement.number, period(statement), w.days(days), area && `${decimal(area)} m²`].filter(Boolean).join(" · ")}
        </p>
      </div>
      {problems.length > 0 && <p class="note miss billing-note">{capital(remarksText(problems))}</p>}
      {statement.doubts.length > 0 && <p class="note late billing-note">{capital(remarksText(statement.doubts))}</p>}
      <table class="tbl">
        <thead>
          <tr>
            <th>{w.charge}</th>
            <th>{w.calculation}</th>
            <th class="num">
              {billing.amount} <span class="u">{currency}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {charges.map((charge) => (
            <tr key={`${charge.item} ${charge.name} ${charge.tariff} ${charge.from} ${charge.amount}`}>
              <td>
                {charge.name && !charge.item.endsWith("difference") ? charge.name : itemName(charge.item)}
                <span class="under">
                  {charge.tariff} · {period(charge)}
                </span>
                {charge.remarks.length > 0 && <span class="under">{capital(remarksText(charge.remarks))}</span>}
              </td>
              <td>
                {calculation(charge)}
                {basis(charge) && <span class="under">{basis(charge)}</span>}
                {charge.per === "period" && (
                  <span class="under">{(charge.item.startsWith("heating") ? w.partOfSeason : w.partOfDays)(decimal(charge.periods))}</span>
                )}
              </td>
              <td class="num nowrap">{decimal(charge.amount)}</td>
            </tr>
          ))}
          {statement.taxes.map(({ percent, net, tax, isIncluded }) => sum(w.tax(decimal(percent), decimal(net), isIncluded), decimal(tax), "dim"))}
          {sum(w.total, decimal(statement.total), "b")}
          {statement.advances && sum(w.advances, decimal(statement.advances), "dim")}
          {statement.lateAdvances && sum(w.lateAdvances, decimal(statement.lateAdvances), "dim")}
          {statement.advances && sum(statement.balance.startsWith("-") ? w.credit : w.balance, decimal(statement.balance.replace("-", "")), "b")}
          {statement.changed && sum(w.billedBefore, decimal(statement.previousBalance), "dim")}
          {statement.changed && sum(billing.difference, signed(statement.balanceDifference), asked ? "dim" : "b")}
          {asked && sum(asked.replaces ? w.askedSince(asked.replaces) : w.askedWhole, decimal(asked.amount), "b")}
        </tbody>
      </table>
      {yearChange && <AgainstLastYear change={yearChange} currency={currency} />}
      {statement.sharing && <BuildingCosts sharing={statement.sharing} currency={currency} />}
      {shares.length > 0 && <Shares shares={shares} />}
      <div class="row wrap">
        <span class="small dim">{w.print}</span>
        {LANGUAGES.map(([language, name]) => button(name, { format: "pdf", language, statement: key }))}
        {line}
      </div>
    </article>
  );
}

function AgainstLastYear({ change, currency }: { change: YearChange; currency: string }) {
  const line = (text: string, amount: string, look = "") => (
    <tr class={look}>
      <td>{text}</td>
      <td class="num nowrap">{signed(amount)}</td>
    </tr>
  );
  return (
    <table class="tbl">
      <thead>
        <tr>
          <th>{w.againstLastYear}</th>
          <th class="num">
            {billing.amount} <span class="u">{currency}</span>
          </th>
        </tr>
      </thead>
      <tbody>
        <tr>
          <td>
            {w.lastYear}
            <span class="under">{period(change)}</span>
          </td>
          <td class="num nowrap">{decimal(change.earlierTotal)}</td>
        </tr>
        {line(w.changeOfUse, change.byUse)}
        {line(w.changeOfPrices, change.byPrice)}
        {line(w.changeOfRest, change.rest)}
        {line(billing.difference, change.difference, "b")}
      </tbody>
    </table>
  );
}

function Shares({ shares }: { shares: readonly Share[] }) {
  return (
    <table class="tbl">
      <thead>
        <tr>
          <th>{w.share}</th>
          <th>{w.calculation}</th>
          <th class="num">kWh</th>
        </tr>
      </thead>
      <tbody>
        {shares.map((share) => (
          <tr key={`${share.counter} ${share.from}`}>
            <td>
              {counterName(share.counter)}
              <span class="under">{period(share)}</span>
            </td>
            <td>
              {decimal(share.buildingKwh)}&nbsp;kWh × {decimal(share.weight)} / {decimal(share.allWeights)}
              <span class="under">{share.by === "area" ? w.byArea : w.byMeters}</span>
            </td>
            <td class="num b">{decimal(share.shareKwh)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
