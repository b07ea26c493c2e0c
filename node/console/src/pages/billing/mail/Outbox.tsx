// Whether mail is on, and the mailings: the statements of each issued run, and the information of each month.
import { useState } from "preact/hooks";
import { useAnswer } from "../../../api/answer";
import { api, because } from "../../../api/client";
import { Delivery, type MailingSummary, type Outbox as Known } from "../../../api/generated/delivery_pb";
import { asked, go } from "../../../browser/address";
import { at } from "../../../browser/places";
import { monthText } from "../../../format/calendar";
import { period } from "../../../format/days";
import { number } from "../../../format/number";
import { Act } from "../../../parts/Act";
import { Answered } from "../../../parts/Answered";
import { Ask } from "../../../parts/Ask";
import { useForm } from "../../../parts/Field";
import { Head } from "../../../parts/Head";
import { type SortKeys, sortedBy } from "../../../parts/SortHeading";
import { ValueInput } from "../../../parts/ValueInput";
import { List } from "../List";
import { w as billing } from "../words";
import { OUTBOX } from "./example";
import { EVERY_MS, Mailing, mailingName } from "./Mailing";
import { STATES, stateName, w } from "./words";

const { switchMail, calculateMonth } = Delivery.method;
const KEYS: SortKeys<MailingSummary> = {
  mailing: ({ mailing }) => mailingName(mailing),
  from: ({ from }) => from,
  counts: ({ counts }) => Object.values(counts).reduce((sum, count) => sum + count, 0),
};

export function Outbox() {
  const answer = useAnswer((options) => api.delivery.getOutbox({}, options), [], EVERY_MS);
  const [open, setOpen] = useState<"on" | "off" | "month">();
  const [outbox, mailing] = [answer.value, asked<string>("mailing", "")];
  const close = () => {
    setOpen(undefined);
    answer.again();
  };
  const state = outbox && (outbox.isOn ? (outbox.informationFrom ? w.informs(monthText(outbox.informationFrom)) : w.isOn) : w.isOff);
  if (mailing) return <Mailing key={mailing} mailing={mailing} state={state} />;
  return (
    <>
      <Head title={billing.mail} answer={state} acts={[calculateMonth]}>
        <Act call={calculateMonth} onClick={() => setOpen("month")}>
          {w.calculate}
        </Act>
        {outbox?.isOn && (
          <Act call={switchMail} onClick={() => setOpen("off")}>
            {w.turnOff}
          </Act>
        )}
        {outbox && (
          <Act call={switchMail} look={outbox.isOn ? undefined : "main"} onClick={() => setOpen("on")}>
            {outbox.isOn ? w.changeMonth : w.turnOn}
          </Act>
        )}
      </Head>
      <section class="stack billing-top live">
        <Answered of={answer} example={OUTBOX}>
          {({ mailings }) => (mailings.length > 0 ? <Mailings mailings={mailings} /> : <p class="dim">{w.noMailings}</p>)}
        </Answered>
      </section>
      {open === "month" && <Calculate onClose={close} />}
      {outbox && (open === "on" || open === "off") && <Switch outbox={outbox} isOn={open === "on"} onClose={close} />}
    </>
  );
}

function Mailings({ mailings }: { mailings: readonly MailingSummary[] }) {
  const counts = ({ counts }: MailingSummary) => STATES.flatMap((state) => (counts[state] ? `${number(counts[state])} ${stateName(state)}` : [])).join(" · ");
  return (
    <List
      columns={[
        ["mailing", w.mailing],
        ["from", billing.period],
        ["counts", w.inOutbox],
      ]}
      leads
    >
      {sortedBy(mailings, KEYS).map((summary) => (
        <tr key={summary.mailing} data-href={at.mailing(summary.mailing)}>
          <td class="own">
            <a class="med" href={at.mailing(summary.mailing)}>
              {mailingName(summary.mailing)}
            </a>
          </td>
          <td class="own dim">{period(summary)}</td>
          <td class="own">
            {counts(summary) || "–"}
            {summary.obstacle && <span class="under bad">{summary.obstacle}</span>}
          </td>
        </tr>
      ))}
    </List>
  );
}

function Switch({ outbox, isOn, onClose }: { outbox: Known; isOn: boolean; onClose: () => void }) {
  const [shownMonth] = useState(outbox.informationFrom);
  const [form, field] = useForm({ informationFrom: shownMonth });
  const [title, sub, act] = isOn ? [w.onTitle, w.onText, w.onAct] : [w.offTitle, w.offText, w.offAct];
  // A month that was not changed here is not sent: somebody else may have changed it.
  const month = form.informationFrom === shownMonth ? {} : { informationFrom: form.informationFrom, stopInformation: !form.informationFrom };
  const turn = (reason: string) => api.delivery.switchMail({ isOn, ...month }, because(reason));
  return (
    <Ask title={title} sub={sub} facts={[[w.server, outbox.server || "–"]]} leave={billing.cancel} act={act} onAct={turn} onClose={onClose}>
      {isOn && <ValueInput label={w.firstMonth} hint={w.firstMonthHint} class="ask" kind="month" {...field("informationFrom")} />}
    </Ask>
  );
}

function Calculate({ onClose }: { onClose: () => void }) {
  const [form, field] = useForm({ month: "" });
  const [progress, setProgress] = useState("");
  const calculate = async (reason: string) => {
    const mailing = form.month;
    for await (const { phase, done, total } of api.delivery.calculateMonth({ mailing }, because(reason)))
      setProgress(w.calculating(monthText(phase), done, total));
    go(at.mailing(mailing));
  };
  return (
    <Ask title={w.calculateTitle} sub={w.calculateText} leave={billing.cancel} act={w.calculateAct} onAct={calculate} onClose={onClose}>
      <ValueInput label={w.month} class="ask" required kind="month" {...field("month")} />
      <p class="small dim" role="status">
        {progress}
      </p>
    </Ask>
  );
}
