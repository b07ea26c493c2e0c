// The readings that were missed in a span of time, from the ledger: by meter and reason.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { LedgerSummaryReply, Unread } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { missedName } from "../../codes/missed";
import { reason as inWords } from "../../codes/reasons";
import { now, plantZone } from "../../format/clock";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { civilText } from "../../format/zoned";
import { dayBegins, dayNumber } from "../../format/zoned";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { CountedAt } from "../../parts/CountedAt";
import { Head } from "../../parts/Head";
import { Mark } from "../../parts/Mark";
import { askedSort, SortHeading } from "../../parts/SortHeading";
import { EXAMPLE_UNREAD } from "./example";
import { Export, type ExportedList } from "./Export";
import { ReportLinks } from "./ReportLinks";
import { type Span, Spans } from "./Spans";
import { w } from "./words";

const EVERY_MS = 60_000;
const PAGE = 200;
const PAGE_MAX = 1_000;

/** Midnight in the plant's zone: of today, or six days before. */
const begins = (span: Span): number => dayBegins(dayNumber(now(), plantZone.value) - (span === "week" ? 6 : 0), plantZone.value);

async function unread(from: number, most: number, sort: string, options: { signal: AbortSignal }): Promise<{ rows: Unread[]; countedAt: number }> {
  const rows: Unread[] = [];
  let [pageToken, countedAt] = ["", 0];
  do {
    const limit = Math.min(PAGE_MAX, most - rows.length);
    const page = await api.ledger.unread({ span: { from }, onlyMissed: true, sort, limit, pageToken }, options);
    rows.push(...page.rows);
    pageToken = page.nextPageToken;
    countedAt ||= page.countedAt;
  } while (pageToken && rows.length < most);
  return { rows, countedAt };
}

export function Past({ span }: { span: Span }) {
  const [most, setMost] = useState(PAGE);
  const [from, sort] = [begins(span), askedSort()];
  const sums = useAnswer((options) => api.ledger.summary({ span: { from }, by: ["reason"] }, options), [from], EVERY_MS);
  const list = useAnswer((options) => unread(from, most, sort, options), [from, most, sort], EVERY_MS);
  return (
    <>
      <Head title={w.title} answer={sums.value && answer(sums.value)}>
        <Spans chosen={span} />
        <ReportLinks />
      </Head>
      <div class="live missing">
        <div class="between top-aligned">
          <Reasons sums={sums.value} />
          <div class="row">
            <Export list={exportedList(from)} />
          </div>
        </div>
        <CountedAt at={Math.min(sums.value?.countedAt || now(), list.value?.countedAt || now())} />
        <Answered of={list} example={{ rows: EXAMPLE_UNREAD, countedAt: 0 }}>
          {({ rows }) => <UnreadTable rows={rows} isCut={rows.length >= most} onMore={() => setMost(most + PAGE_MAX)} />}
        </Answered>
      </div>
    </>
  );
}

function answer({ total }: LedgerSummaryReply): string {
  const { due = 0, open = 0, missed = 0 } = total ?? {};
  return w.missedSlots(missed, due - open);
}

/** The largest first. */
function Reasons({ sums }: { sums?: LedgerSummaryReply }) {
  const missed = (sums?.groups ?? []).filter((group) => group.missed > 0).sort((a, b) => b.missed - a.missed);
  return (
    <div class="legend reasons">
      {missed.map(({ names: [reason = ""], missed }) => (
        <span key={reason} title={inWords(reason)}>
          <Mark kind="miss" />
          <b>{number(missed)}</b> {missedName(reason)}
        </span>
      ))}
    </div>
  );
}

function UnreadTable({ rows, isCut, onMore }: { rows: Unread[]; isCut: boolean; onMore: () => void }) {
  if (rows.length === 0) return <Blank title={w.goodTitle}>{w.goodSpan}</Blank>;
  return (
    <>
      <div class="scroll">
        <table class="tbl pad" data-list>
          <thead>
            <tr>
              <SortHeading by="meter">{w.meter}</SortHeading>
              <SortHeading by="line" class="wide">{w.line}</SortHeading>
              <SortHeading by="reason">{w.reason}</SortHeading>
              <SortHeading by="slots" class="num">{w.slots}</SortHeading>
              <SortHeading by="first" class="num wide">{w.first}</SortHeading>
              <SortHeading by="last" class="num wide">{w.lastOne}</SortHeading>
              <SortHeading by="read" class="num">{w.lastRead}</SortHeading>
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <Row key={`${row.meterId} ${row.reason}`} row={row} />
            ))}
          </tbody>
        </table>
      </div>
      {isCut && (
        <button class="btn bare more" onClick={onMore}>
          {w.nextPage}
        </button>
      )}
    </>
  );
}

function Row({ row }: { row: Unread }) {
  const { meter, meterId, line, reason, slots, first, last, lastRead } = row;
  return (
    <tr data-href={meter ? at.meter(meter) : undefined}>
      <td class="nowrap">{meter ? <a class="med" href={at.meter(meter)}>{meter}</a> : `#${meterId} ${w.removed}`}</td>
      <td class="wide">{line}</td>
      <td class="nowrap" title={inWords(reason)}>
        {missedName(reason)}
      </td>
      <td class="num bad b">{number(slots)}</td>
      <td class="num wide moment">{when(first)}</td>
      <td class="num wide moment">{when(last)}</td>
      <td class="num moment">{lastRead ? when(lastRead) : w.never}</td>
    </tr>
  );
}

function exportedList(from: number): ExportedList {
  const zone = plantZone.value;
  const time = (ms: number) => civilText(ms, zone);
  const cells = (row: Unread) => [row.meter || `#${row.meterId}`, row.line, row.reason, row.slots, time(row.first), time(row.last), time(row.lastRead)];
  return {
    name: "missed-readings",
    header: ["meter", "line", "reason", "missed", `first [${zone}]`, `last [${zone}]`, `last read [${zone}]`],
    page: async (request, options) => {
      const { rows, nextPageToken } = await api.ledger.unread({ span: { from }, onlyMissed: true, ...request }, options);
      return { rows: rows.map(cells), nextPageToken };
    },
  };
}
