// Where accounts are reached, the links to their pages, and the erasure of former tenants.
import { useState } from "preact/hooks";
import { current, useAnswer } from "../../../api/answer";
import { api, because } from "../../../api/client";
import { type Account, Delivery } from "../../../api/generated/delivery_pb";
import { noted } from "../../../api/session";
import { when } from "../../../format/time";
import { LANGUAGES } from "../../../language/words";
import { Act } from "../../../parts/Act";
import { Answered } from "../../../parts/Answered";
import { Ask } from "../../../parts/Ask";
import { Copied } from "../../../parts/Copied";
import { Dialog } from "../../../parts/Dialog";
import { Input, Lines, Select, useForm } from "../../../parts/Field";
import { Head } from "../../../parts/Head";
import { Find, Pager, wanted } from "../Paged";
import { w as setup } from "../setup/words";
import { w as billing } from "../words";
import { ACCOUNTS } from "./example";
import { Buttons, List } from "./List";
import { w } from "./words";

const { setAccount, eraseAccount, createLink, revokeLinks } = Delivery.method;

interface Props {
  known: Account;
  onClose: () => void;
}

export function Accounts() {
  const request = wanted();
  const answer = useAnswer((options) => api.delivery.listAccounts(request, options), [JSON.stringify(request)]);
  const [open, setOpen] = useState<{ View: typeof Change; known: Account }>();
  const close = () => {
    setOpen(undefined);
    answer.again();
  };
  const row = (known: Account) => (
    <tr key={known.account}>
      <td class="own">
        <span class="med">{known.account}</span> {known.isErased ? <span class="faint">{w.erased}</span> : known.name}
        <span class="under">{[...known.homes, known.hasLeft && w.hasLeft].filter(Boolean).join(" · ")}</span>
      </td>
      <td class="own billing-answer">
        {known.email}
        <span class="under">{[...known.address.split("\n"), LANGUAGES.find(([code]) => code === known.language)?.[1]].filter(Boolean).join(" · ")}</span>
      </td>
      <Buttons>
        <Act call={known.hasLeft ? eraseAccount : revokeLinks} look="bare" onClick={() => setOpen({ View: known.hasLeft ? Erase : Links, known })}>
          {known.hasLeft ? w.erase : w.links}
        </Act>
        <Act call={setAccount} look="bare" onClick={() => setOpen({ View: Change, known })}>
          {setup.change}
        </Act>
      </Buttons>
    </tr>
  );
  return (
    <>
      <Head title={billing.accounts} answer={w.accountsText} acts={[setAccount]} />
      <section class="stack billing-top live">
        <Find label={w.findMessage} />
        <Answered of={current(answer)} example={ACCOUNTS}>
          {({ accounts, total }) => (
            <>
              {total > 0 && <List headings={[billing.account, w.reached]}>{accounts.map(row)}</List>}
              {total === 0 && <p class="dim">{request.search ? billing.nothingFound : w.noAccounts}</p>}
              <Pager total={total} />
            </>
          )}
        </Answered>
      </section>
      {open && <open.View known={open.known} onClose={close} />}
    </>
  );
}

function Change({ known: { account, name, address, email, language }, onClose }: Props) {
  const [form, field] = useForm({ address, email, language });
  const save = (reason: string) => api.delivery.setAccount({ account, ...form }, because(reason));
  return (
    <Ask title={`${account} ${name}`} leave={billing.cancel} act={setup.save} onAct={save} onClose={onClose}>
      <Input label={w.email} hint={w.emailHint} class="ask" {...field("email")} />
      <Lines label={w.address} hint={w.addressHint} class="ask" {...field("address")} />
      <Select label={w.language} class="ask" among={[["", w.asIssuer], ...LANGUAGES]} {...field("language")} />
    </Ask>
  );
}

function Erase({ known: { account, name }, onClose }: Props) {
  const erase = (reason: string) => api.delivery.eraseAccount({ account }, because(reason));
  return (
    <Ask
      title={w.eraseTitle(account)}
      sub={w.eraseText}
      facts={[[setup.holder, name || "–"]]}
      leave={billing.cancel}
      act={w.eraseAct}
      isRisky
      onAct={erase}
      onClose={onClose}
    />
  );
}

function Links({ known: { account }, onClose }: Props) {
  const [shown, show] = useState<{ text: string; url?: string; isWrong?: boolean }>({ text: "" });
  const failed = (error: unknown) => show({ text: noted(error).text, isWrong: true });
  const create = () => api.delivery.createLink({ account }).then(({ url, expiresAt }) => show({ url, text: w.validUntil(when(expiresAt)) }), failed);
  const revoke = () => api.delivery.revokeLinks({ account }).then(() => show({ text: w.revoked }), failed);
  return (
    <Dialog label={w.linksTitle(account)} onClose={onClose}>
      <div class="dlg">
        <h2 class="h2">{w.linksTitle(account)}</h2>
        <p class="sub">{w.linksText}</p>
        {shown.url && <Copied key={shown.url} text={shown.url} />}
        <p class={`small ask ${shown.isWrong ? "bad" : "dim"}`} role="status">
          {shown.text}
        </p>
        <div class="row end wrap">
          <Act call={revokeLinks} look="risk" onClick={() => void revoke()}>
            {w.revoke}
          </Act>
          <Act call={createLink} onClick={() => void create()}>
            {w.createLink}
          </Act>
          <button type="button" class="btn" data-first onClick={onClose}>
            {billing.close}
          </button>
        </div>
      </div>
    </Dialog>
  );
}
