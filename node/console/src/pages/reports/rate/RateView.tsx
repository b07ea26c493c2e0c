// Asks the ledger once, and shows its answer with what that covers.
import { useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import { type LedgerSummaryReply, LedgerSummaryReplySchema } from "../../../api/generated/admin_pb";
import { message } from "../../../api/numbers";
import type { Days } from "../../../format/days";
import { percent } from "../../../format/number";
import { when } from "../../../format/time";
import { Answered } from "../../../parts/Answered";
import { Blank } from "../../../parts/Blank";
import { CountedAt } from "../../../parts/CountedAt";
import { saveCsv } from "../../../parts/csvFile";
import { closedSlots, readSlots } from "../../../parts/readRate";
import { w as reports } from "../words";
import { csvRows, inOrder } from "./columns";
import { RateTable } from "./RateTable";
import { w } from "./words";

const SLOTS = { due: 28_800, onTime: 28_800 };
const EXAMPLE = message(LedgerSummaryReplySchema, { groups: ["1", "2", "3", "4", "5"].map((name) => ({ names: [name], ...SLOTS })), total: SLOTS });

interface Props {
  span: { from: number; to: number; selector: string };
  by: string[];
  days: Days;
}

export function RateView(props: Props) {
  const request = { span: props.span, by: props.by };
  const sums = useAnswer((options) => api.ledger.summary(request, options), [JSON.stringify(request)]);
  return (
    <>
      {sums.failure?.kind === "database" && <p class="small warn">{w.tooSlow}</p>}
      <Answered of={sums} example={EXAMPLE}>
        {(reply) => <Sums {...props} reply={reply} />}
      </Answered>
    </>
  );
}

function Sums({ span, by, days, reply: { groups, total, begins, countedAt } }: Props & { reply: LedgerSummaryReply }) {
  const beginning = begins > span.from && w.begins(when(begins));
  if (!total?.due)
    return (
      <Blank title={w.noneDue}>
        {beginning} {w.chooseOthers}
      </Blank>
    );
  const [read, closed] = [readSlots(total), closedSlots(total)];
  const rows = inOrder(groups, by);
  return (
    <>
      <div class="between">
        <p class="lead">{closed ? w.read(percent(read, closed), read, closed) : w.noneClosed}</p>
        <button type="button" class="btn" onClick={() => saveCsv(`read-rate-${days.first}-${days.last}.csv`, csvRows(rows, by))}>
          {reports.download}
        </button>
      </div>
      <p class="small dim">
        {beginning} {closed < total.due && w.notClosed(total.due - closed)}
      </p>
      <CountedAt at={countedAt} />
      <RateTable rows={rows} total={total} by={by} />
    </>
  );
}
