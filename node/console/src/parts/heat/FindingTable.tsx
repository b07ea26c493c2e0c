// Findings in the order in which the cluster gives them. Each leads to its evidence.
import "./heat.css";
import type { Finding } from "../../api/generated/heat_pb";
import { at } from "../../browser/places";
import { findingText, kindName } from "../../codes/findings";
import { dayText } from "../../format/calendar";
import { price } from "../../format/number";
import { headingOf } from "../headingOf";
import { Say } from "../Mark";
import { placeText } from "../placeNames";
import { amount } from "./figures";
import { w } from "./words";

/** The narrowest ones tell a place from others. */
const PLACES = 4;
/** Such as "Flat 1-101". */
const SHORT_NAME = 16;

/** A line ends between two places, unless a name is long. */
const unbroken = (place: string) =>
  place.split(" · ").flatMap((name, index) => [
    index > 0 && " · ",
    name.length > SHORT_NAME ? (
      name
    ) : (
      <span key={name} class="nowrap">
        {name}
      </span>
    ),
  ]);

export function FindingTable({ findings, isSortable = false }: { findings: readonly Finding[]; isSortable?: boolean }) {
  const Heading = headingOf(isSortable);
  const most = Math.max(...findings.map(({ cost }) => cost));
  return (
    <div class="scroll live">
      <table class="tbl stacked findings" data-list>
        <thead>
          <tr>
            <Heading by="kind">{w.finding}</Heading>
            <Heading by="place">{w.where}</Heading>
            <Heading by="since">{w.since}</Heading>
            <Heading by="state" class="from-850">
              {w.state}
            </Heading>
            <Heading by="cost" class="num">
              {w.cost}
            </Heading>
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
      <td class="own">{unbroken(placeText(labels, PLACES) || meter)}</td>
      <td class="nowrap grows">
        <span class="on-phone faint">{w.since} </span>
        {dayText(since)}
        {!isUntaken(finding) && (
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

export const isDismissed = ({ visits }: Finding): boolean => visits.at(-1)?.result === "dismissed";

/** It is open, and nobody has acknowledged it or been there. */
export const isUntaken = ({ state, alarm, visits }: Finding): boolean => state === "open" && !alarm?.acknowledgedAt && visits.length === 0;

export function FindingState({ finding }: { finding: Finding }) {
  const { state, lastDay, alarm, visits } = finding;
  if (state !== "open") return isDismissed(finding) ? <Say kind="ok">{w.dismissed}</Say> : <Say kind="sure">{w.closed(dayText(lastDay))}</Say>;
  if (isUntaken(finding)) return <Say kind="late">{w.fresh}</Say>;
  const visit = visits.at(-1);
  return <Say kind="fill">{visit?.result === "confirmed" ? w.confirmed(visit.by) : w.taken(alarm?.acknowledgedBy || visit?.by || "")}</Say>;
}
