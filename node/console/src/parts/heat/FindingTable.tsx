// Findings in the order of their cost. Each leads to its evidence.
import "./heat.css";
import type { Finding } from "../../api/generated/heat_pb";
import { at } from "../../browser/places";
import { findingText, kindName } from "../../codes/findings";
import { dayText } from "../../format/calendar";
import { price } from "../../format/number";
import { Say } from "../Mark";
import { placeText } from "../placeNames";
import { amount } from "./figures";
import { w } from "./words";

/** The narrowest ones tell a place from others. */
const PLACES = 4;

export function FindingTable({ findings }: { findings: readonly Finding[] }) {
  const most = Math.max(...findings.map(({ cost }) => cost));
  return (
    <div class="scroll live">
      <table class="tbl stacked findings" data-list>
        <thead>
          <tr>
            <th>{w.finding}</th>
            <th>{w.where}</th>
            <th>{w.since}</th>
            <th class="from-850">{w.state}</th>
            <th class="num">{w.cost}</th>
          </tr>
        </thead>
        <tbody>
          {findings.map((finding) => (
            <Row key={finding.id} finding={finding} most={most} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Row({ finding, most }: { finding: Finding; most: number }) {
  const { id, kind, labels, meter, since, cost, unit, costAmount, currency } = finding;
  return (
    <tr data-href={at.finding(id)}>
      <td class="own">
        <a class="b" href={at.finding(id)}>
          {kindName(kind)}
        </a>
        <p class="dim">{findingText(finding)[0]}</p>
      </td>
      <td class="own">{placeText(labels, PLACES) || meter}</td>
      <td class="nowrap grows">
        <span class="on-phone faint">{w.since} </span>
        {dayText(since)}
        {(finding.state !== "open" || Boolean(finding.alarm?.acknowledgedAt)) && (
          <p class="on-phone">
            <FindingState finding={finding} />
          </p>
        )}
      </td>
      <td class="from-850">
        <FindingState finding={finding} />
      </td>
      <td class="num nowrap cost">
        {costAmount && cost > 0 && <span class="dim">{`${price(costAmount)} ${currency} · `}</span>}
        <b class="b">{cost > 0 ? amount(cost, unit) : "–"}</b>
        <i class="share wide" style={{ "--v": `${most > 0 ? (100 * cost) / most : 0}%` }} />
      </td>
    </tr>
  );
}

export function FindingState({ finding: { state, lastDay, alarm } }: { finding: Finding }) {
  if (state !== "open") return <Say kind="sure">{w.closed(dayText(lastDay))}</Say>;
  return alarm?.acknowledgedAt ? <Say kind="fill">{w.taken(alarm.acknowledgedBy)}</Say> : <Say kind="late">{w.fresh}</Say>;
}
