// Has the cluster decode pasted telegrams. The key stays in this form, and goes with it.
import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Field, Input, Select, useForm } from "../../parts/Field";
import { Head } from "../../parts/Head";
import { ProfileField } from "../../parts/ProfileField";
import { w as keyWords } from "../../parts/radio/words";
import { Tried } from "../../parts/Tried";
import { ValueInput } from "../../parts/ValueInput";
import { w } from "./words";
import "../../parts/trial.css";

const EMPTY = { dialect: "mbus", text: "", key: "", profile: "", port: "" };
const DIALECTS = [
  ["mbus", "Wireless M-Bus"],
  ["lorawan", "LoRaWAN"],
] as const;
/** More than a node takes: it then names its limit, and a longer text is never sent. */
const SENT_CHARACTERS = 300_000;

export function Decode() {
  const [form, field, set] = useForm(EMPTY);
  const [sent, setSent] = useState({ form: {}, turn: 0 });
  const decode = (event: Event) => {
    event.preventDefault();
    setSent({ form, turn: sent.turn + 1 });
  };
  return (
    <>
      <Head title={w.decodeTitle} answer={w.decodeText} />
      <div class="trial">
        {/* Should a browser ever send it itself, "post" keeps the key out of the address. */}
        <form method="post" onSubmit={decode}>
          <Field label={w.pasted} hint={w.pastedHint}>
            <textarea
              class="in mono"
              name="text"
              rows={5}
              required
              spellcheck={false}
              value={form.text}
              onInput={(event) => set({ text: event.currentTarget.value })}
            />
          </Field>
          <div class="fields">
            <Select label={w.pastedDialect} among={DIALECTS} {...field("dialect")} onValue={(dialect) => set({ ...EMPTY, dialect, text: form.text })} />
            <ProfileField dialect={form.dialect} {...field("profile")} />
          </div>
          {form.dialect === "mbus" ? (
            <Input label={w.pastedKey} kind="key" hint={keyWords.keyHint} {...field("key")} />
          ) : (
            <ValueInput label={w.uplinkPort} kind="whole" hint={w.uplinkPortHint} min="1" max="255" {...field("port")} />
          )}
          <button type="submit" class="btn main" disabled={form.dialect === "lorawan" && !form.profile}>
            {w.decode}
          </button>
        </form>
        <div aria-live="polite">{sent.form === form && <Decoded key={sent.turn} form={form} />}</div>
      </div>
    </>
  );
}

function Decoded({ form: { text, key, profile, port } }: { form: typeof EMPTY }) {
  const request = { text: text.slice(0, SENT_CHARACTERS), key, profile, port: Number(port) };
  const { value, failure } = useAnswer((options) => api.radio.decode(request, options), []);
  if (failure) return <p class="bad">{failure.text}</p>;
  return (
    <>
      {value?.telegrams.map(({ tried, profile, details }, index) => (
        <Fragment key={index}>
          {tried && <Tried tried={tried} />}
          {profile && <p class="small dim">{w.readBy(profile)}</p>}
          <details open={value.telegrams.length === 1}>
            <summary class="small">{w.technical}</summary>
            <pre class="mono small" lang="en">
              {details}
            </pre>
          </details>
        </Fragment>
      ))}
    </>
  );
}
