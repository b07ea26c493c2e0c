import { useState } from "preact/hooks";
import { current, useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import { type Advance, Billing } from "../../../api/generated/billing_pb";
import { ABSENT, ifMatch } from "../../../api/ifMatch";
import { dayText } from "../../../format/calendar";
import { price } from "../../../format/number";
import { words } from "../../../language/words";
import { AccountLink } from "../../../parts/AccountLinks";
import { Act } from "../../../parts/Act";
import { Answered } from "../../../parts/Answered";
import { Ask } from "../../../parts/Ask";
import { Input, Select, useForm } from "../../../parts/Field";
import { Head } from "../../../parts/Head";
import { Pager } from "../../../parts/Pager";
import { pathText } from "../../../parts/placeNames";
import { useSettled } from "../../../parts/useSettled";
import { ValueInput } from "../../../parts/ValueInput";
import { Buttons, List } from "../List";
import { Find } from "../../../parts/Find";
import { wanted } from "../Paged";
import { w as setup } from "../setup/words";
import { w as billing } from "../words";
import { ADVANCES } from "./example";
import { w } from "./words";

const { setAdvance } = Billing.method;
const MONTHS = Array.from({ length: 12 }, (_, index) => index + 1);
const notes = words({ replaces: ["This replaces:", "将取代：", "Das ersetzt:"] });
const monthNumber = (day: string) => Number(day.slice(0, 4)) * 12 + Number(day.slice(5, 7));

export function Advances() {
  const request = wanted();
  const answer = useAnswer((options) => api.billing.listAdvances(request, options), [JSON.stringify(request)]);
  return (
    <>
      <Head title={billing.advances} answer={w.advancesText} acts={[setAdvance]}>
        <AddAdvance look="main" onChange={answer.again} />
      </Head>
      <section class="stack billing-top live">
        <Find label={w.findAdvance} />
        <Answered of={current(answer)} example={ADVANCES}>
          {({ advances, total }) => (
            <>
              {total > 0 && <AdvanceTable advances={advances} onChange={answer.again} />}
              {total === 0 && <p class="dim">{request.search ? billing.nothingFound : w.noAdvances}</p>}
              <Pager total={total} />
            </>
          )}
        </Answered>
      </section>
    </>
  );
}

export function AddAdvance({ account, look, onChange }: { account?: string; look?: "main"; onChange: () => void }) {
  const [isOpen, setOpen] = useState(false);
  const close = () => {
    setOpen(false);
    onChange();
  };
  return (
    <>
      <Act call={setAdvance} look={look} onClick={() => setOpen(true)}>
        {w.addAdvance}
      </Act>
      {isOpen && <SetAdvance given={{ account }} onClose={close} />}
    </>
  );
}

/** On the page of one account, that is not repeated. */
export function AdvanceTable({ advances, isOfOne, onChange }: { advances: readonly Advance[]; isOfOne?: boolean; onChange: () => void }) {
  const [open, setOpen] = useState<Advance>();
  const close = () => {
    setOpen(undefined);
    onChange();
  };
  const row = (known: Advance) => (
    <tr key={`${known.account} ${known.path} ${known.day}`}>
      {!isOfOne && (
        <td class="own">
          <AccountLink account={known.account} />
        </td>
      )}
      <td class="own">{pathText(known)}</td>
      <td class="nowrap grows">{dayText(known.day)}</td>
      <td class="num nowrap">
        {price(known.amount)} {known.currency}
      </td>
      <Buttons>
        <Act call={setAdvance} look="bare" onClick={() => setOpen(known)}>
          {setup.change}
        </Act>
      </Buttons>
    </tr>
  );
  return (
    <>
      <List
        columns={[!isOfOne && ["account", billing.account], ["place", billing.home], ["day", w.dayColumn], ["amount", billing.amount, "num"]]}
        usual={isOfOne ? "-day" : "account"}
      >
        {advances.map(row)}
      </List>
      {open && <SetAdvance given={open} onClose={close} />}
    </>
  );
}

/** The account, the home and the day cannot be changed where they are given. */
function SetAdvance({ given, onClose }: { given: Partial<Advance>; onClose: () => void }) {
  const { account = "", day = "", amount = "", currency = "" } = given;
  const [form, field] = useForm({ account, day, amount, currency, home: "", months: "1" });
  const typed = useSettled(form.account.trim());
  const history = current(useAnswer(async (options) => (typed ? api.delivery.getAccount({ account: typed }, options) : undefined), [typed])).value;
  const known = history?.account?.account === form.account.trim() ? history : undefined;
  const homes = given.place ? [] : (known?.households ?? []);
  const isInSeries = (other: Advance) => {
    const months = monthNumber(other.day) - monthNumber(form.day);
    return other.day.slice(8) === form.day.slice(8) && months >= 0 && months < Number(form.months) && ["", other.path].includes(form.home);
  };
  const replaced = day ? [] : (known?.advances ?? []).filter(isInSeries);
  const save = (reason: string) => {
    const place = given.place ?? homes.find(({ path }) => path === form.home)?.place;
    const advance = { account: form.account.trim(), place, day: form.day, amount: form.amount, currency: form.currency.trim() };
    // A new series may replace only the advance that the form has shown for its first day.
    const shown = day ? given : replaced.find((other) => other.day === form.day);
    return api.billing.setAdvance({ ...advance, months: Number(form.months) }, ifMatch(shown?.etag ?? ABSENT, reason));
  };
  return (
    <Ask title={w.advanceTitle} sub={w.advanceText} leave={billing.cancel} act={setup.save} onAct={save} onClose={onClose}>
      <div class="fields ask">
        <Input label={billing.account} hint={known?.account?.name} required disabled={Boolean(account)} {...field("account")} />
        <ValueInput label={w.day} kind="day" required disabled={Boolean(day)} {...field("day")} />
        <ValueInput label={billing.amount} kind="decimal" required {...field("amount")} />
        <Input label={setup.currency} required placeholder="EUR, CNY" {...field("currency")} />
        {!day && <Select label={w.months} among={MONTHS.map((months) => [String(months), w.monthsText(months)])} {...field("months")} />}
      </div>
      {replaced.length > 0 && (
        <p class="note ask">
          {notes.replaces} {replaced.map((other) => `${price(other.amount)} ${other.currency} (${dayText(other.day)})`).join(", ")}
        </p>
      )}
      {homes.length > 1 && <Select label={billing.home} class="ask" among={[["", "–"], ...homes.map(({ path }) => path)]} {...field("home")} />}
    </Ask>
  );
}
