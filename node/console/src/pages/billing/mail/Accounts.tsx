// The list of accounts, and where they are reached.
import { current, useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import { type Account, Delivery } from "../../../api/generated/delivery_pb";
import { AccountLink } from "../../../parts/AccountLinks";
import { Answered } from "../../../parts/Answered";
import { Head } from "../../../parts/Head";
import { Pager } from "../../../parts/Pager";
import { Buttons, type Column, List } from "../List";
import { Find } from "../../../parts/Find";
import { wanted } from "../Paged";
import { w as billing } from "../words";
import { AccountActs, postalText } from "./AccountActs";
import { ACCOUNTS } from "./example";
import { MixedAccounts } from "./SeveralHolders";
import { w } from "./words";

export function Accounts() {
  const request = wanted();
  const answer = useAnswer((options) => api.delivery.listAccounts(request, options), [JSON.stringify(request)]);
  const columns: Column[] = [
    ["account", billing.account],
    ["name", billing.holder],
    ["place", billing.home],
    ["email", w.email],
    ["address", w.addressColumn],
  ];
  const row = (known: Account) => (
    <tr key={known.account}>
      <td class="med nowrap">
        <AccountLink account={known.account} />
      </td>
      <td>{known.isErased ? <span class="faint">{w.erased}</span> : known.name}</td>
      <td class="own dim">{[...known.homes, known.hasLeft && w.hasLeft].filter(Boolean).join(" · ")}</td>
      <td class="own billing-answer">{known.email || null}</td>
      <td class="own billing-answer">{postalText(known) || null}</td>
      <Buttons>
        <AccountActs known={known} look="bare" onChange={answer.again} />
      </Buttons>
    </tr>
  );
  return (
    <>
      <Head title={billing.accounts} answer={w.accountsText} acts={[Delivery.method.setAccount]} />
      <section class="stack billing-top live">
        <MixedAccounts />
        <Find label={billing.findStatement} />
        <Answered of={current(answer)} example={ACCOUNTS}>
          {({ accounts, total }) => (
            <>
              {total > 0 && (
                <List columns={columns} usual="account">
                  {accounts.map(row)}
                </List>
              )}
              {total === 0 && <p class="dim">{request.search ? billing.nothingFound : w.noAccounts}</p>}
              <Pager total={total} />
            </>
          )}
        </Answered>
      </section>
    </>
  );
}
