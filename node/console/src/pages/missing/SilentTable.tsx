// The silent meters of one cause. What was heard of one stands below its row.
import type { SilentMeter } from "../../api/generated/admin_pb";
import { asked, changed } from "../../browser/address";
import { at } from "../../browser/places";
import { codeOf, missedName } from "../../codes/missed";
import { reason as inWords } from "../../codes/reasons";
import { now } from "../../format/clock";
import { when } from "../../format/time";
import { Drawing, Paths } from "../../parts/Drawing";
import { Mark } from "../../parts/Mark";
import { type Outcome, outcomes } from "../../parts/strips";
import { SortHeading } from "../../parts/SortHeading";
import type { Silent } from "./calls";
import { HeardRow } from "./HeardRow";
import { isHeard } from "./kinds";
import { w } from "./words";

const COLUMNS = 5;
const HALF_HOUR = 1_800_000;
const HALF_HOURS = 48;

/** As people speak of it: "garden-1 3". */
export const placeOf = ({ station, community, building }: Record<string, string>): string =>
  [community || station, building].filter(Boolean).join(" · ");

export function SilentTable({ found, onMore }: { found: Silent; onMore: () => void }) {
  const { meters, total } = found;
  const open = asked("meter", meters.find((meter) => isHeard(meter.reason))?.meter ?? "");
  if (meters.length === 0) return <p class="sub">{w.noMeters}</p>;
  return (
    <>
      <div class="scroll">
        <table class="tbl pad" data-list>
          <thead>
            <tr>
              <SortHeading by="meter">{w.meter}</SortHeading>
              <SortHeading by="place" class="wide">{w.place}</SortHeading>
              <SortHeading by="reason" class="wide">{w.reason}</SortHeading>
              <th class="strip">{w.day}</th>
              <SortHeading by="since" class="num">{w.since}</SortHeading>
            </tr>
          </thead>
          <tbody>
            {meters.map((meter) => (
              <Row key={meter.meter} silent={meter} isOpen={meter.meter === open} />
            ))}
          </tbody>
        </table>
      </div>
      {total > meters.length && (
        <button class="btn bare more" onClick={onMore}>
          {w.more(total - meters.length)}
        </button>
      )}
    </>
  );
}

function Row({ silent, isOpen }: { silent: SilentMeter; isOpen: boolean }) {
  const { meter, labels, reason, since } = silent;
  const hasBytes = isHeard(reason);
  const href = hasBytes ? changed({ meter: isOpen ? "" : meter }) : at.meter(meter);
  return (
    <>
      <tr data-href={href} aria-selected={hasBytes ? isOpen : undefined}>
        <td class="nowrap">
          <a class="med" href={href} aria-expanded={hasBytes ? isOpen : undefined}>
            {meter}
          </a>
        </td>
        <td class="wide dim">
          <span class="place">{placeOf(labels)}</span>
        </td>
        <td class="wide">
          <span class="say" title={inWords(codeOf(reason))}>
            <Mark kind="miss" />
            {missedName(codeOf(reason)) || w.notSaid}
          </span>
        </td>
        <td>
          <Drawing height={16}>{(width) => <Paths of={outcomes(width, 16, sinceWhen(since))} />}</Drawing>
        </td>
        <td class="num moment">{since ? when(since) : "–"}</td>
      </tr>
      {hasBytes && isOpen && <HeardRow silent={silent} columns={COLUMNS} />}
    </>
  );
}

/** Nothing is said of the time before. */
function sinceWhen(since: number): Outcome[] {
  const begins = now() - HALF_HOURS * HALF_HOUR;
  return Array.from({ length: HALF_HOURS }, (_, index) => (begins + (index + 1) * HALF_HOUR > since ? "missed" : "none"));
}
