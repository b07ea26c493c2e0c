// Billing: its runs, their mail, and all that they are calculated from.
import "./billing.css";
import type { ComponentChildren } from "preact";
import { asked, path } from "../../browser/address";
import { at, type Section } from "../../browser/places";
import { Edits } from "./explain/Edits";
import { Accounts } from "./mail/Accounts";
import { Advances } from "./mail/Advances";
import { Issuers } from "./mail/Issuers";
import { Outbox } from "./mail/Outbox";
import { RunPage } from "./RunPage";
import { Runs } from "./Runs";
import { Costs } from "./setup/Costs";
import { Devices } from "./setup/Devices";
import { Households } from "./setup/Households";
import { ImportFile } from "./setup/ImportFile";
import { Tariffs } from "./setup/Tariffs";
import { w } from "./words";

/** Those who pay, and what they have: four lists under one tab. */
const OF_RESIDENTS = { households: Households, accounts: Accounts, advances: Advances, devices: Devices };
const VIEWS = { runs: Runs, mail: MailAndIssuers, ...OF_RESIDENTS, tariffs: TariffsAndCosts, edits: Edits, import: ImportFile };
type Tab = keyof typeof VIEWS;

/** Lists that stand below another one, and are still named in addresses. */
const BELOW: Readonly<Record<string, Tab>> = { issuers: "mail", costs: "tariffs" };

function askedTab(): Tab {
  const tab = asked<string>("tab", "");
  return (Object.keys(VIEWS) as Tab[]).find((known) => known === (BELOW[tab] ?? tab)) ?? "runs";
}

const linkTo = (tab: Tab): string => at.billing(tab === "runs" ? undefined : tab);

export function billingSections(): Section[] {
  const tab = path().startsWith("/accounts/") ? "accounts" : askedTab();
  const shown = tab in OF_RESIDENTS ? "households" : tab;
  const titles = { runs: w.runs, mail: w.mail, households: w.residents, tariffs: w.tariffsAndCosts, edits: w.edits, import: w.import };
  return Object.entries(titles).map(([tab, title]) => ({ title, href: linkTo(tab as Tab), isShown: tab === shown }));
}

export const runTitle = (id: string): string => w.runName(Number(id) || 0);

export function Billing({ name }: { name?: string }) {
  if (name) return <RunPage key={name} id={/^\d{1,15}$/.test(name) ? Number(name) : 0} />;
  const chosen = askedTab();
  const View = VIEWS[chosen];
  return (
    <>
      {chosen in OF_RESIDENTS && (
        <nav class="seg billing-tabs" aria-label={w.residents}>
          {(Object.keys(OF_RESIDENTS) as (keyof typeof OF_RESIDENTS)[]).map((tab) => (
            <a key={tab} href={linkTo(tab)} aria-current={tab === chosen ? "true" : undefined}>
              {w[tab]}
            </a>
          ))}
        </nav>
      )}
      <View />
    </>
  );
}

function MailAndIssuers() {
  return asked("mailing", "") ? <Outbox /> : <Two first={<Outbox />} second={<Issuers />} />;
}

function TariffsAndCosts() {
  return <Two first={<Tariffs />} second={<Costs />} />;
}

/** Two lists on one page. The second comes first where the address names it. */
function Two({ first, second }: { first: ComponentChildren; second: ComponentChildren }) {
  const isSwapped = Object.hasOwn(BELOW, asked<string>("tab", ""));
  return (
    <>
      {isSwapped ? second : first}
      <div class="billing-second">{isSwapped ? first : second}</div>
    </>
  );
}
