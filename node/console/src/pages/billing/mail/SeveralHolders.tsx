// Accounts that an earlier release has given to several people.
import { useState } from "preact/hooks";
import { useAnswer } from "../../../api/answer";
import { api, because } from "../../../api/client";
import { type Account, Delivery } from "../../../api/generated/delivery_pb";
import { AccountLink } from "../../../parts/AccountLinks";
import { Act } from "../../../parts/Act";
import { Ask } from "../../../parts/Ask";
import { w as billing } from "../words";
import { w } from "./words";

const LISTED = 20;

/** Lists the first of them; nothing if there are none. */
export function MixedAccounts() {
  const found = useAnswer((options) => api.delivery.listAccounts({ severalHolders: true, limit: LISTED }, options), []).value;
  if (!found?.total) return null;
  return (
    <div class="note late billing-note" role="status">
      <p class="b">{w.mixedAccounts(found.total)}</p>
      {found.accounts.map(({ account, holders }) => (
        <p key={account}>
          <AccountLink account={account} /> {holders.join("; ")}
        </p>
      ))}
    </div>
  );
}

/** Says on the page of such an account what to do. */
export function SeveralHolders({ known: { account, holders }, onChange }: { known: Account; onChange: () => void }) {
  const [isAsking, setAsking] = useState(false);
  if (holders.length === 0) return null;
  const names = holders.join("; ");
  const close = () => {
    setAsking(false);
    onChange();
  };
  return (
    <div class="stack billing-top">
      <p class="note late billing-note">{w.severalHolders(names)}</p>
      <div class="row">
        <Act call={Delivery.method.setAccount} onClick={() => setAsking(true)}>
          {w.samePerson}
        </Act>
      </div>
      {isAsking && (
        <Ask
          title={w.samePersonTitle}
          sub={w.samePersonText}
          facts={[[billing.holder, names]]}
          leave={billing.cancel}
          act={billing.confirmAct}
          isRisky
          onAct={(reason) => api.delivery.setAccount({ account, samePerson: true }, because(reason))}
          onClose={close}
        />
      )}
    </div>
  );
}
