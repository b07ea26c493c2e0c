// Asks the ledger for a page of groups, and shows its answer with what that covers.
import { current, useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import { type LedgerSummaryReply, LedgerSummaryReplySchema } from "../../../api/generated/admin_pb";
import { message } from "../../../api/numbers";
import { percentText } from "../../../format/number";
import { when } from "../../../format/time";
import { Answered } from "../../../parts/Answered";
import { Blank } from "../../../parts/Blank";
import { CountedAt } from "../../../parts/CountedAt";
import { askedPage } from "../../../parts/Pager";
import { sortAmong } from "./columns";
import { RateTable } from "./RateTable";
import { type Question, SaveRate } from "./SaveRate";
import { w } from "./words";

const SLOTS = { due: 28_800, onTime: 28_800, read: 28_800, closed: 28_800, successPercent: 100 };
const EXAMPLE = message(LedgerSummaryReplySchema, { groups: ["1", "2", "3", "4", "5"].map((name) => ({ names: [name], ...SLOTS })), total: SLOTS });

export function RateView(props: Question) {
  const request = { span: props.span, by: props.by, ...askedPage(), sort: sortAmong(props.by) };
  const sums = useAnswer((options) => api.ledger.summary(request, options), [JSON.stringify(request)]);
  return (
    <>
      {sums.failure?.kind === "database" && <p class="small warn">{w.tooSlow}</p>}
      <Answered of={current(sums)} example={EXAMPLE}>
        {(reply) => <Sums {...props} reply={reply} />}
      </Answered>
    </>
  );
}

function Sums({ span, by, days, reply: { groups, groupCount, total, begins, countedAt } }: Question & { reply: LedgerSummaryReply }) {
  const beginning = begins > span.from && w.begins(when(begins));
  if (!total?.due)
    return (
      <>
        <CountedAt at={countedAt} />
        <Blank title={w.noneDue}>
          {beginning} {w.chooseOthers}
        </Blank>
      </>
    );
  const { read, closed, successPercent } = total;
  return (
    <>
      <div class="between">
        <p class="lead">{closed ? w.read(percentText(successPercent), read, closed) : w.noneClosed}</p>
        <SaveRate span={span} by={by} days={days} />
      </div>
      <p class="small dim">
        {beginning} {closed < total.due && w.notClosed(total.due - closed)}
      </p>
      <CountedAt at={countedAt} />
      <RateTable rows={groups} groupCount={groupCount} total={total} by={by} />
    </>
  );
}
