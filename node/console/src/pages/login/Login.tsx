import { useEffect, useState } from "preact/hooks";
import { linkCode, logIn, type LoginEnd, me, takesCompanyAccounts } from "../../api/session";
import { asked, go } from "../../browser/address";
import { at } from "../../browser/places";
import { ChoosePassword } from "./ChoosePassword";
import { Frame } from "./Frame";
import { w } from "./words";

export function Login() {
  const back = asked("back", at.today());
  const isIn = me.value !== undefined;
  useEffect(() => {
    // Only to a page of this console.
    if (isIn) go(back.startsWith("/") && !back.startsWith("//") ? back : at.today(), true);
  }, [isIn, back]);
  return linkCode.value ? <ChoosePassword key={linkCode.value} /> : <ByPassword />;
}

function ByPassword() {
  const [user, setUser] = useState("");
  const [password, setPassword] = useState("");
  const [isBusy, setBusy] = useState(false);
  const [end, setEnd] = useState<LoginEnd>("in");
  const [hasCompany, setHasCompany] = useState(false);
  useEffect(() => void takesCompanyAccounts().then(setHasCompany), []);
  const send = async () => {
    setBusy(true);
    setEnd(await logIn(user, password));
    setBusy(false);
  };
  return (
    <Frame title={w.title} fault={w[end]} onSend={send}>
      <label class="field">
        <span>{w.user}</span>
        <input
          class="in"
          name="username"
          autocomplete="username"
          autofocus
          required
          value={user}
          onInput={(event) => setUser(event.currentTarget.value)}
        />
      </label>
      <label class="field">
        <span>{w.password}</span>
        <input
          class="in"
          name="password"
          type="password"
          autocomplete="current-password"
          required
          value={password}
          onInput={(event) => setPassword(event.currentTarget.value)}
        />
      </label>
      <button class="btn main" disabled={isBusy}>
        {w.logIn}
      </button>
      {hasCompany && (
        // With a target, it is no link within the console.
        <a class="btn" href="/session/openid" target="_self">
          {w.company}
        </a>
      )}
      <p class="small dim">{w.forgotten}</p>
    </Frame>
  );
}
