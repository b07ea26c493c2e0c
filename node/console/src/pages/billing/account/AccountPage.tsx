// All about one account, for a tenant's call: its statements first, then its homes and its advances.
import "../billing.css";
import { useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import type { Advance, Household } from "../../../api/generated/billing_pb";
import type { Account, AccountHistory } from "../../../api/generated/delivery_pb";
import { at } from "../../../browser/places";
import { Answered } from "../../../parts/Answered";
import { Head } from "../../../parts/Head";
import { LEVELS, placesAround } from "../../../parts/placeNames";
import { byAmount, type SortKeys, sortedBy } from "../../../parts/SortHeading";
import { AccountActs, postalText } from "../mail/AccountActs";
import { AddAdvance, AdvanceTable } from "../mail/Advances";
import { HISTORY } from "../mail/example";
import { SeveralHolders } from "../mail/SeveralHolders";
import { w as mail } from "../mail/words";
import { HouseholdTable } from "../setup/HouseholdTable";
import { w as billing } from "../words";
import { AccountStatements } from "./AccountStatements";
import { w } from "./words";

/** The customer of a whole building has its meters among those of all its homes. */
const METERS_MAX = 1_000;
const ADVANCE_KEYS: SortKeys<Advance> = { place: ({ path }) => path, day: ({ day }) => day, amount: ({ amount }) => byAmount(amount) };

export function AccountPage({ name = "" }: { name?: string }) {
  return <Asked key={name} account={name} />;
}

function Asked({ account }: { account: string }) {
  const answer = useAnswer((options) => api.delivery.getAccount({ account }, options), []);
  return (
    <>
      <nav class="crumbs" aria-label={billing.title}>
        <a href={at.billing()}>{billing.title}</a>
        <a href={at.billing("accounts")}>{billing.accounts}</a>
      </nav>
      <Answered of={answer} example={HISTORY}>
        {(history) => <Known number={account} history={history} onChange={answer.again} />}
      </Answered>
    </>
  );
}

const holderText = ({ name, isErased, hasLeft }: Account): string => [isErased ? mail.erased : name, hasLeft && mail.hasLeft].filter(Boolean).join(" · ");

function Known({
  number,
  history: { account, households, statements, advances },
  onChange,
}: {
  number: string;
  history: AccountHistory;
  onChange: () => void;
}) {
  if (!account) return null;
  return (
    <>
      <Head title={w.title(number)} about={holderText(account)} answer={[account.email, postalText(account)].filter(Boolean).join(" · ") || w.noContact}>
        <AccountActs known={account} onChange={onChange} />
        <AddAdvance account={account.account} onChange={onChange} />
      </Head>
      <SeveralHolders known={account} onChange={onChange} />
      <section class="sec live">
        <h2 class="h2">{billing.statements}</h2>
        {statements.length > 0 ? <AccountStatements statements={statements} hasHomes={households.length > 1} /> : <p class="dim">{w.noStatements}</p>}
      </section>
      <section class="sec live">
        <h2 class="h2">{w.homes}</h2>
        <HouseholdTable households={households} more={(home) => <Meters home={home} />} onChange={onChange} />
      </section>
      <section class="sec live">
        <h2 class="h2">{billing.advances}</h2>
        {advances.length > 0 ? <AdvanceTable advances={sortedBy(advances, ADVANCE_KEYS)} isOfOne onChange={onChange} /> : <p class="dim">{w.noAdvances}</p>}
      </section>
    </>
  );
}

function Meters({ home: { place } }: { home: Household }) {
  const selector = placesAround(place).at(-1)?.selector;
  const within = useAnswer((options) => api.meters.list({ selector, limit: METERS_MAX }, options), [selector]).value?.meters;
  const names = within?.filter(({ labels }) => LEVELS.every((level) => labels[level] === place[level])).map(({ spec }) => spec?.name ?? "");
  return (
    <span class="row wrap tiny dim billing-meters">
      {names?.length === 0 && w.noMeter}
      {names?.map((name) => (
        <a key={name} class="link" href={at.meter(name)}>
          {name}
        </a>
      ))}
    </span>
  );
}
