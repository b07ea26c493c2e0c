// Billing: its runs, their mail, and all that they are calculated from.
import "./billing.css";
import { asked } from "../../browser/address";
import { at } from "../../browser/places";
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

const TABS = {
  runs: Runs,
  mail: Outbox,
  households: Households,
  devices: Devices,
  accounts: Accounts,
  tariffs: Tariffs,
  costs: Costs,
  advances: Advances,
  issuers: Issuers,
  edits: Edits,
  import: ImportFile,
};

export function Billing({ name }: { name?: string }) {
  if (name) return <RunPage key={name} id={/^\d{1,15}$/.test(name) ? Number(name) : 0} />;
  const tabs = Object.keys(TABS) as (keyof typeof TABS)[];
  const chosen = tabs.find((tab) => tab === asked<string>("tab", "")) ?? "runs";
  const View = TABS[chosen];
  return (
    <>
      <nav class="seg billing-tabs" aria-label={w.title}>
        {tabs.map((tab) => (
          <a key={tab} href={at.billing(tab === "runs" ? undefined : tab)} aria-current={tab === chosen ? "true" : undefined}>
            {w[tab]}
          </a>
        ))}
      </nav>
      <View />
    </>
  );
}
