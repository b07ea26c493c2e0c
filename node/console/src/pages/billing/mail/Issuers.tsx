import { useState } from "preact/hooks";
import { useAnswer } from "../../../api/answer";
import { api, because } from "../../../api/client";
import { Delivery, type Issuer } from "../../../api/generated/delivery_pb";
import { useIfMatch } from "../../../api/ifMatch";
import { LANGUAGES } from "../../../language/words";
import { Act } from "../../../parts/Act";
import { Answered } from "../../../parts/Answered";
import { Ask } from "../../../parts/Ask";
import { Input, Lines, Select, useForm } from "../../../parts/Field";
import { Head } from "../../../parts/Head";
import { PlacePicker, selectorText } from "../../../parts/PlacePicker";
import { type SortKeys, sortedBy } from "../../../parts/SortHeading";
import { Buttons, type Column, List } from "../List";
import { w as setup } from "../setup/words";
import { w as billing } from "../words";
import { ISSUERS } from "./example";
import { LogoField } from "./LogoField";
import { w } from "./words";

const { setIssuer, removeIssuer } = Delivery.method;
const KEYS: SortKeys<Issuer> = {
  name: ({ name }) => name,
  place: ({ selector }) => selectorText(selector) || setup.allHomes,
  address: ({ address }) => address,
};

export function Issuers() {
  const answer = useAnswer((options) => api.delivery.listIssuers({}, options), []);
  const [open, setOpen] = useState<{ known?: Issuer; isRemoval?: boolean }>();
  const close = () => {
    setOpen(undefined);
    answer.again();
  };
  const removed = open?.isRemoval && open.known?.name;
  const columns: Column[] = [
    ["name", w.issuer],
    ["place", setup.whichHomes],
    ["address", w.reached],
  ];
  const row = (known: Issuer) => (
    <tr key={known.name}>
      <td class="own med">{known.name}</td>
      <td class="own">{selectorText(known.selector) || setup.allHomes}</td>
      <td class="own billing-lines">
        {known.address}
        <span class="under">{known.contact}</span>
      </td>
      <Buttons>
        <Act call={removeIssuer} look="bare" onClick={() => setOpen({ known, isRemoval: true })}>
          {setup.remove}
        </Act>
        <Act call={setIssuer} look="bare" onClick={() => setOpen({ known })}>
          {setup.change}
        </Act>
      </Buttons>
    </tr>
  );
  return (
    <>
      <Head title={billing.issuers} answer={w.issuersText} acts={[setIssuer]}>
        <Act call={setIssuer} look="main" onClick={() => setOpen({})}>
          {w.addIssuer}
        </Act>
      </Head>
      <section class="stack billing-top live">
        <Answered of={answer} example={ISSUERS}>
          {({ issuers }) => (issuers.length > 0 ? <List columns={columns}>{sortedBy(issuers, KEYS).map(row)}</List> : <p class="dim">{w.noIssuers}</p>)}
        </Answered>
      </section>
      {open && !removed && <SetIssuer known={open.known} onClose={close} />}
      {removed && (
        <Ask
          title={w.removeIssuer(removed)}
          sub={w.issuersText}
          leave={setup.keep}
          act={setup.removeAct}
          isRisky
          onAct={(reason) => api.delivery.removeIssuer({ name: removed }, because(reason))}
          onClose={close}
        />
      )}
    </>
  );
}

function SetIssuer({ known, onClose }: { known?: Issuer; onClose: () => void }) {
  const { name = "", selector = "", address = "", contact = "", note = "", creditNote = "", dueDays = 0, language = "" } = known ?? {};
  const [form, field] = useForm({ name, selector, address, contact, note, creditNote, dueDays: String(dueDays || ""), language: language || "en" });
  const [logo, setLogo] = useState(known?.logo ?? new Uint8Array());
  const [translated, setTranslated] = useState({ notes: known?.notes ?? {}, creditNotes: known?.creditNotes ?? {} });
  const translation = (kind: keyof typeof translated, code: string) => ({
    name: `${kind}-${code}`,
    value: translated[kind][code] ?? "",
    onValue: (text: string) => setTranslated((all) => ({ ...all, [kind]: { ...all[kind], [code]: text } })),
  });
  const isTranslatable = (code: string) => code !== form.language || code in translated.notes || code in translated.creditNotes;
  const unchanged = useIfMatch(known?.etag);
  const save = async (reason: string) => {
    if (!/^\d{0,9}$/.test(form.dueDays.trim())) throw new Error(w.dueDaysWrong);
    await api.delivery.setIssuer({ ...form, ...translated, selector: form.selector.trim(), dueDays: Number(form.dueDays), logo }, unchanged(reason));
  };
  return (
    <Ask title={known?.name ?? w.issuerTitle} leave={billing.cancel} act={setup.save} onAct={save} onClose={onClose}>
      <div class="fields ask">
        <Input label={setup.name} required disabled={Boolean(known)} {...field("name")} />
        <Select label={w.language} among={LANGUAGES} {...field("language")} />
        <Lines label={w.address} {...field("address")} />
        <Lines label={w.contact} {...field("contact")} />
      </div>
      <Lines label={w.note} class="ask" {...field("note")} />
      <Lines label={w.creditNote} class="ask" {...field("creditNote")} />
      <details class="ask">
        <summary>{w.translations}</summary>
        {LANGUAGES.filter(([code]) => isTranslatable(code)).map(([code, name]) => (
          <div key={code} class="fields ask">
            <Lines label={`${name}: ${w.note}`} {...translation("notes", code)} />
            <Lines label={`${name}: ${w.creditNote}`} {...translation("creditNotes", code)} />
          </div>
        ))}
      </details>
      <div class="fields ask">
        <Input label={w.dueDays} {...field("dueDays")} />
        <LogoField logo={logo} onLogo={setLogo} />
      </div>
      <PlacePicker label={setup.whichHomes} class="ask" {...field("selector")} />
    </Ask>
  );
}
