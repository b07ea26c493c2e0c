import { useState } from "preact/hooks";
import { current, useAnswer } from "../../../api/answer";
import { api, because } from "../../../api/client";
import { type Advance, Billing } from "../../../api/generated/billing_pb";
import { dayText } from "../../../format/calendar";
import { price } from "../../../format/number";
import { Act } from "../../../parts/Act";
import { Answered } from "../../../parts/Answered";
import { Ask } from "../../../parts/Ask";
import { Input, useForm } from "../../../parts/Field";
import { Head } from "../../../parts/Head";
import { levelName } from "../../../parts/placeNames";
import { ValueInput } from "../../../parts/ValueInput";
import { Find, Pager, wanted } from "../Paged";
import { w as setup } from "../setup/words";
import { w as billing } from "../words";
import { ADVANCES } from "./example";
import { Buttons, List } from "./List";
import { w } from "./words";

const { setAdvance } = Billing.method;
const LEVELS = ["building", "unit", "household"] as const;

export function Advances() {
  const request = wanted();
  const answer = useAnswer((options) => api.billing.listAdvances(request, options), [JSON.stringify(request)]);
  const [open, setOpen] = useState<{ known?: Advance }>();
  const close = () => {
    setOpen(undefined);
    answer.again();
  };
  const row = (known: Advance) => (
    <tr key={`${known.account} ${known.path} ${known.day}`}>
      <td class="own">
        <span class="med">{known.account}</span>
        <span class="under">{known.path}</span>
      </td>
      <td class="nowrap">{dayText(known.day)}</td>
      <td class="nowrap">
        {price(known.amount)} {known.currency}
      </td>
      <Buttons>
        <Act call={setAdvance} look="bare" onClick={() => setOpen({ known })}>
          {setup.change}
        </Act>
      </Buttons>
    </tr>
  );
  return (
    <>
      <Head title={billing.advances} answer={w.advancesText} acts={[setAdvance]}>
        <Act call={setAdvance} look="main" onClick={() => setOpen({})}>
          {w.addAdvance}
        </Act>
      </Head>
      <section class="stack billing-top live">
        <Find label={w.findAdvance} />
        <Answered of={current(answer)} example={ADVANCES}>
          {({ advances, total }) => (
            <>
              {total > 0 && <List headings={[billing.account, w.day, billing.amount]}>{advances.map(row)}</List>}
              {total === 0 && <p class="dim">{request.search ? billing.nothingFound : w.noAdvances}</p>}
              <Pager total={total} />
            </>
          )}
        </Answered>
      </section>
      {open && <SetAdvance known={open.known} onClose={close} />}
    </>
  );
}

function SetAdvance({ known, onClose }: { known?: Advance; onClose: () => void }) {
  const { account = "", day = "", amount = "", currency = "" } = known ?? {};
  const [form, field] = useForm({ account, day, amount, currency, building: "", unit: "", household: "" });
  const save = (reason: string) => {
    const place = known?.place ?? Object.fromEntries(LEVELS.map((level) => [level, form[level].trim()]).filter(([, text]) => text));
    return api.billing.setAdvance({ account: form.account, place, day: form.day, amount: form.amount.trim(), currency: form.currency.trim() }, because(reason));
  };
  return (
    <Ask title={w.advanceTitle} sub={w.advanceText} leave={billing.cancel} act={setup.save} onAct={save} onClose={onClose}>
      <div class="fields ask">
        <Input label={billing.account} required disabled={Boolean(known)} {...field("account")} />
        <ValueInput label={w.day} kind="day" required disabled={Boolean(known)} {...field("day")} />
        <ValueInput label={billing.amount} kind="decimal" required {...field("amount")} />
        <Input label={setup.currency} required placeholder="EUR, CNY" {...field("currency")} />
      </div>
      {!known && (
        <details class="billing-options ask">
          <summary>{w.severalHomes}</summary>
          <div class="fields of-three">
            {LEVELS.map((level) => (
              <Input key={level} label={levelName(level)} {...field(level)} />
            ))}
          </div>
        </details>
      )}
    </Ask>
  );
}
