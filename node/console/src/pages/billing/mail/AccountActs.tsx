// What can be done with an account: its addresses, the links to its page, and the erasure of a former tenant.
import { useState } from "preact/hooks";
import { api, because } from "../../../api/client";
import { type Account, Delivery } from "../../../api/generated/delivery_pb";
import { useIfMatch } from "../../../api/ifMatch";
import { noted } from "../../../api/session";
import { when } from "../../../format/time";
import { LANGUAGES } from "../../../language/words";
import { Act } from "../../../parts/Act";
import { Ask } from "../../../parts/Ask";
import { Copied } from "../../../parts/Copied";
import { Dialog } from "../../../parts/Dialog";
import { Input, Lines, Select, useForm } from "../../../parts/Field";
import { w as setup } from "../setup/words";
import { w as billing } from "../words";
import { w } from "./words";

const { setAccount, eraseAccount, createLink, revokeLinks } = Delivery.method;

interface Props {
  known: Account;
  onClose: () => void;
}

/** Its postal address in one line, and its language. */
export const postalText = ({ address, language }: Account): string =>
  [address.split("\n").join(", "), LANGUAGES.find(([code]) => code === language)?.[1]].filter(Boolean).join(" · ");

export function AccountActs({ known, look, onChange }: { known: Account; look?: "bare"; onChange: () => void }) {
  const [open, setOpen] = useState<{ View: typeof Change }>();
  const close = () => {
    setOpen(undefined);
    onChange();
  };
  return (
    <>
      <Act call={known.hasLeft ? eraseAccount : revokeLinks} look={look} onClick={() => setOpen({ View: known.hasLeft ? Erase : Links })}>
        {known.hasLeft ? w.erase : w.links}
      </Act>
      <Act call={setAccount} look={look} onClick={() => setOpen({ View: Change })}>
        {w.changeContact}
      </Act>
      {open && <open.View known={known} onClose={close} />}
    </>
  );
}

function Change({ known: { account, name, address, email, language, etag }, onClose }: Props) {
  const [form, field] = useForm({ address, email, language });
  const unchanged = useIfMatch(etag);
  const save = (reason: string) => api.delivery.setAccount({ account, ...form }, unchanged(reason));
  return (
    <Ask title={w.contactTitle} sub={`${account} ${name}`} leave={billing.cancel} act={setup.save} onAct={save} onClose={onClose}>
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
