// The way to the page of an account.
import { at } from "../browser/places";
import { period } from "../format/days";
import { useHousehold } from "./household";

export function AccountLink({ account }: { account: string }) {
  return (
    <a class="link" href={at.account(account)}>
      {account}
    </a>
  );
}

/** The accounts that a home has or had, the newest first; nothing where it has none. */
export function AccountLinks({ labels }: { labels: Readonly<Record<string, string>> }) {
  const tenancies = useHousehold(labels)?.tenancies.filter(({ account }) => account) ?? [];
  if (tenancies.length === 0) return null;
  return (
    <ul>
      {tenancies.reverse().map((tenancy) => (
        <li key={tenancy.from}>
          <AccountLink account={tenancy.account} /> {tenancy.name}
          {(tenancy.from || tenancy.to) && <span class="dim"> · {period(tenancy)}</span>}
        </li>
      ))}
    </ul>
  );
}
