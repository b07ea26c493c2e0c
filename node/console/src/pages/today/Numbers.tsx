import type { LedgerGroup, StatusReply } from "../../api/generated/admin_pb";
import { readMeters } from "../../api/readMeters";
import { number, percent } from "../../format/number";
import { Say } from "../../parts/Mark";
import type { History } from "./history";
import { w } from "./words";

interface Props {
  status: StatusReply;
  past?: History;
  /** The past is on its way. */
  isLooking: boolean;
}

export function Numbers({ status, past, isLooking }: Props) {
  const silent = status.reading?.allSilent ?? 0;
  const read = readMeters(status);
  const others = read === undefined || read + silent === 0 ? 0 : status.meters - read - silent;
  const hasCounts = isLooking || [past?.today, past?.yesterday].some((group) => group && over(group) > 0);
  return (
    <div>
      {silent > 0 && <p class="big bad">{number(silent)}</p>}
      <h2 class={silent ? "lead" : "h2"}>{silent ? w.unread(status.meters) : goodNews(read, status.meters)}</h2>
      {others > 0 && <p class="sub">{w.notDue(others)}</p>}
      <p class="sub compared">{past && compared(silent, past.dayEarlier.at(-1))}</p>
      {hasCounts && <Readings past={past} isLooking={isLooking} />}
    </div>
  );
}

function goodNews(read: number | undefined, all: number): string {
  if (read === undefined) return w.noneSilent(all);
  if (read === 0) return w.noneDue;
  return read < all ? w.someRead(read) : w.read(all);
}

function compared(now: number, dayEarlier: number | undefined): string {
  if (dayEarlier === undefined) return "";
  const more = now - dayEarlier;
  if (more === 0) return now ? w.same : "";
  return more > 0 ? w.more(more) : w.fewer(-more);
}

const over = (group: LedgerGroup): number => group.onTime + group.late + group.backfilled + group.missed;

function Readings({ past, isLooking }: Omit<Props, "status">) {
  const { today, yesterday } = past ?? {};
  const unknown = isLooking ? <span class="sk">0,000</span> : "–";
  const count = (of: LedgerGroup | undefined, what: "onTime" | "late" | "backfilled" | "missed") =>
    of ? (over(of) ? number(of[what]) : "–") : unknown;
  const rate = (of: LedgerGroup | undefined) => (of ? percent(over(of) - of.missed, over(of)) : unknown);
  return (
    <div class="sum">
      <span>{w.readings}</span>
      <span>{w.today}</span>
      <span>{w.yesterday}</span>
      <span>
        <Say kind="ok">{w.inTime}</Say>
      </span>
      <span>{count(today, "onTime")}</span>
      <span>{count(yesterday, "onTime")}</span>
      <span>
        <Say kind="late">{w.late}</Say>
      </span>
      <span>{count(today, "late")}</span>
      <span>{count(yesterday, "late")}</span>
      <span>
        <Say kind="miss">{w.missing}</Say>
      </span>
      <span>{today?.missed ? <b class="bad">{number(today.missed)}</b> : count(today, "missed")}</span>
      <span>{count(yesterday, "missed")}</span>
      <span>{w.rate}</span>
      <span>{rate(today)}</span>
      <span>{rate(yesterday)}</span>
    </div>
  );
}
