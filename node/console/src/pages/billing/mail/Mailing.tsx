// The messages of one mailing: previewed, sent, and printed where mail does not reach them.
import { useState } from "preact/hooks";
import { current, useAnswer } from "../../../api/answer";
import { api, because } from "../../../api/client";
import { Delivery, type MailMessage } from "../../../api/generated/delivery_pb";
import { asked, changed } from "../../../browser/address";
import { at } from "../../../browser/places";
import { monthText } from "../../../format/calendar";
import { number } from "../../../format/number";
import { when } from "../../../format/time";
import { AccountLink } from "../../../parts/AccountLinks";
import { Act } from "../../../parts/Act";
import { Answered } from "../../../parts/Answered";
import { Ask } from "../../../parts/Ask";
import { Dialog } from "../../../parts/Dialog";
import { Facts } from "../../../parts/Facts";
import { Head } from "../../../parts/Head";
import { Pager } from "../../../parts/Pager";
import { useDownload } from "../../../parts/useDownload";
import { Buttons, type Column, List } from "../List";
import { Find } from "../../../parts/Find";
import { wanted } from "../Paged";
import { w as billing } from "../words";
import { MESSAGES } from "./example";
import { STATES, stateName, w } from "./words";

export const EVERY_MS = 3_000;
const { sendMailing, printMailing, previewMessage } = Delivery.method;

const UNDELIVERED = ["no-address", "refused", "unknown"];

export const mailingName = (mailing: string): string => (mailing.includes("-") ? w.ofMonth(monthText(mailing)) : w.ofRun(mailing));

/** Which messages are to be sent, and how many those are. */
interface Sending {
  account?: string;
  states?: string[];
  count: number;
}

/** `state` says whether mail is on. */
export function Mailing({ mailing, state }: { mailing: string; state?: string }) {
  const request = { mailing, state: STATES.find((state) => state === asked<string>("state", "")) ?? "", ...wanted() };
  const answer = useAnswer((options) => api.delivery.listMessages(request, options), [JSON.stringify(request)], EVERY_MS);
  const [sending, setSending] = useState<Sending>();
  const [previewed, setPreviewed] = useState<MailMessage>();
  const { download, line } = useDownload();
  const counts = answer.value?.counts ?? {};
  const correctedBy = answer.value?.correctedBy ?? 0;
  const again = !correctedBy && ["refused", "unknown"].includes(request.state) && counts[request.state];
  // Without figures there is no letter.
  const states = ["", "no-figures"].includes(request.state) ? [] : [request.state];
  const canPrint = !correctedBy && (states.length > 0 ? states : UNDELIVERED).some((state) => counts[state]);
  const send = (sendAgain: boolean) => async (reason: string) => {
    const { queued } = await api.delivery.sendMailing({ mailing, account: sending?.account, states: sending?.states, sendAgain }, because(reason));
    if (queued === 0) throw new Error(w.noneQueued);
  };
  const close = () => {
    setSending(undefined);
    answer.again();
  };
  return (
    <>
      <nav class="crumbs" aria-label={billing.mail}>
        <a href={at.billing("mail")}>{billing.mail}</a>
      </nav>
      <Head title={mailingName(mailing)} answer={state} acts={[sendMailing]}>
        {canPrint && (
          <Act call={printMailing} onClick={() => download(`letters-${mailing}`, "pdf", (options) => api.delivery.printMailing({ mailing, states }, options))}>
            {states.length > 0 ? w.printThese(stateName(request.state)) : w.printRest}
          </Act>
        )}
        {again ? (
          <Act call={sendMailing} onClick={() => setSending({ states: [request.state], count: again })}>
            {w.sendAgain(stateName(request.state))}
          </Act>
        ) : null}
        {counts.unsent && !correctedBy ? (
          <Act call={sendMailing} look="main" onClick={() => setSending({ count: counts.unsent ?? 0 })}>
            {w.send}
          </Act>
        ) : null}
      </Head>
      {correctedBy > 0 && (
        <p class="note late billing-note billing-top">
          {w.isCorrected(correctedBy)}{" "}
          <a class="link" href={at.mailing(String(correctedBy))}>
            {mailingName(String(correctedBy))}
          </a>
        </p>
      )}
      {line}
      <nav class="seg billing-tabs billing-top billing-states" aria-label={billing.status}>
        {["", ...STATES.filter((state) => counts[state] || state === request.state)].map((state) => (
          <a key={state} href={changed({ state: state || undefined, page: undefined })} aria-current={state === request.state ? "true" : undefined}>
            {state ? `${number(counts[state] ?? 0)} ${stateName(state)}` : w.all}
          </a>
        ))}
      </nav>
      <section class="stack live">
        <Find label={billing.findStatement} />
        <Answered of={current(answer)} example={MESSAGES}>
          {({ messages, total }) => (
            <>
              {total > 0 ? <Messages messages={messages} onPreview={setPreviewed} /> : <p class="dim">{billing.nothingFound}</p>}
              <Pager total={total} />
            </>
          )}
        </Answered>
      </section>
      {sending && (
        <Ask
          title={w.sendTitle(sending.count)}
          sub={w.sendText}
          leave={billing.cancel}
          act={w.sendAct}
          onAct={send(false)}
          anyway={[{ after: "later-mail-may-exist", consent: () => w.notSentBefore, act: w.sendAnyway, onAct: send(true) }]}
          onClose={close}
        />
      )}
      {previewed && (
        <Preview
          mailing={mailing}
          message={previewed}
          canSend={!correctedBy}
          onClose={(sends) => {
            setPreviewed(undefined);
            if (sends) setSending({ account: previewed.key, count: 1 });
          }}
        />
      )}
    </>
  );
}

function Messages({ messages, onPreview }: { messages: readonly MailMessage[]; onPreview: (message: MailMessage) => void }) {
  const row = (message: MailMessage) => (
    <tr key={message.key}>
      <td class="med own">{message.path}</td>
      <td class="nowrap">{message.account && <AccountLink account={message.account} />}</td>
      <td>{message.name}</td>
      <td class="own billing-answer">{message.email || null}</td>
      <td class="own billing-answer">
        <span class={["refused", "unknown"].includes(message.state) ? "bad" : undefined}>{stateName(message.state)}</span>
        {message.state !== "sent" && <span class="under">{message.answer}</span>}
      </td>
      <td class="own moment dim">{message.at > 0 && when(message.at)}</td>
      <Buttons>
        {message.state !== "no-figures" && (
          <Act call={previewMessage} look="bare" onClick={() => onPreview(message)}>
            {w.preview}
          </Act>
        )}
      </Buttons>
    </tr>
  );
  const columns: Column[] = [
    ["place", billing.home],
    ["account", billing.account],
    ["name", billing.holder],
    ["email", w.email],
    ["state", billing.status],
    ["at", w.since],
  ];
  return (
    <List columns={columns} usual="place">
      {messages.map(row)}
    </List>
  );
}

interface PreviewProps {
  mailing: string;
  message: MailMessage;
  canSend: boolean;
  onClose: (sends: boolean) => void;
}

function Preview({ mailing, message, canSend, onClose }: PreviewProps) {
  const request = { mailing, account: message.key };
  const { value, failure } = useAnswer((options) => api.delivery.previewMessage(request, options), []);
  const { download, line } = useDownload();
  return (
    <Dialog label={message.path} onClose={() => onClose(false)}>
      <div class="dlg">
        <h2 class="h2">{message.path}</h2>
        {failure && (
          <p class="note miss ask" role="alert">
            {failure.text}
          </p>
        )}
        {value && (
          <>
            <Facts class="ask" of={[[w.to, value.email || "–"], [w.subject, value.subject], value.attachment ? [w.attachment, value.attachment] : undefined]} />
            <p class="small ask billing-lines">{value.text}</p>
          </>
        )}
        {line}
        <div class="row end wrap">
          <Act call={printMailing} onClick={() => download(`letter-${mailing}`, "pdf", (options) => api.delivery.printMailing(request, options))}>
            {canSend && UNDELIVERED.includes(message.state) ? w.printOne : "PDF"}
          </Act>
          {canSend && value?.email && message.state !== "waiting" && (
            <Act call={sendMailing} onClick={() => onClose(true)}>
              {w.sendOne}
            </Act>
          )}
          <button type="button" class="btn" data-first onClick={() => onClose(false)}>
            {billing.close}
          </button>
        </div>
      </div>
    </Dialog>
  );
}
