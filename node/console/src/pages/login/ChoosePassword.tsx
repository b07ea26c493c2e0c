// Where the link of `hearth up` leads.
import { useState } from "preact/hooks";
import { choosePassword, linkCode, type LoginEnd } from "../../api/session";
import { Frame } from "./Frame";
import { w } from "./words";

/** The user for whom `hearth up` makes its links. */
const ADMIN = "admin";

type End = LoginEnd | "differ" | number;

const faultOf = (end: End): string => (typeof end === "number" ? w.tooShort(end) : end === "wrong" ? w.linkEnded : w[end]);

export function ChoosePassword() {
  const [typed, type] = useState({ password: "", again: "" });
  const [isBusy, setBusy] = useState(false);
  const [end, setEnd] = useState<End>("in");
  const send = async () => {
    if (typed.password !== typed.again) return setEnd("differ");
    setBusy(true);
    setEnd(await choosePassword(typed.password));
    setBusy(false);
  };
  const field = (label: string, name: keyof typeof typed) => (
    <label class="field">
      <span>{label}</span>
      <input
        class="in"
        name={name}
        type="password"
        autocomplete="new-password"
        autofocus={name === "password"}
        required
        value={typed[name]}
        onInput={(event) => type({ ...typed, [name]: event.currentTarget.value })}
      />
    </label>
  );
  return (
    <Frame title={w.choose} fault={faultOf(end)} onSend={send}>
      <p class="small dim">{w.chooseText(ADMIN)}</p>
      <input type="text" name="username" autocomplete="username" value={ADMIN} hidden />
      {field(w.newPassword, "password")}
      {field(w.again, "again")}
      <button type="submit" class="btn main" disabled={isBusy}>
        {w.saveAndLogIn}
      </button>
      <button type="button" class="btn bare" onClick={() => (linkCode.value = undefined)}>
        {w.havePassword}
      </button>
    </Frame>
  );
}
