// The cluster refuses to give an account another holder, until a clerk says that both are one person.
import type { RowError } from "../../../api/generated/admin_pb";
import { words } from "../../../language/words";

export const HOLDER_REFUSALS = ["account-has-other-holder", "account-in-use"];

export const w = words({
  consent: (account: string) => [
    `It is the same person, who keeps the addresses and links of account ${account}`,
    `是同一人，沿用户号 ${account} 的地址和链接`,
    `Es ist dieselbe Person; sie behält Adressen und Links des Kontos ${account}`,
  ],
  save: ["Save as the same person", "按同一人保存", "Als dieselbe Person speichern"],
});

interface Props {
  errors: readonly RowError[];
  confirmed: readonly string[];
  onConfirmed: (accounts: string[]) => void;
}

/** A box to tick for each account that `errors` refuse, or that is confirmed already. */
export function SamePerson({ errors, confirmed, onConfirmed }: Props) {
  const refused = errors.filter(({ code }) => HOLDER_REFUSALS.includes(code)).map(({ parameters }) => parameters.account ?? "");
  const toggle = (account: string) => onConfirmed(confirmed.includes(account) ? confirmed.filter((other) => other !== account) : [...confirmed, account]);
  return (
    <>
      {[...new Set([...confirmed, ...refused])].sort().map((account) => (
        <label key={account} class="row consent">
          <input type="checkbox" name="samePerson" checked={confirmed.includes(account)} onChange={() => toggle(account)} />
          {w.consent(account)}
        </label>
      ))}
    </>
  );
}
