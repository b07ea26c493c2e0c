// A home's accounts under a heading; nothing where it has none.
import { words } from "../language/words";
import { AccountLinks } from "./AccountLinks";

const w = words({
  accounts: ["Accounts", "户号", "Konten"],
});

export function HomeAccounts({ labels, class: look }: { labels: Readonly<Record<string, string>>; class: string }) {
  return (
    <div class={`home-accounts ${look}`}>
      <h2 class="h2">{w.accounts}</h2>
      <AccountLinks labels={labels} />
    </div>
  );
}
