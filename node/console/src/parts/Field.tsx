// Fields of a form:
//     const [form, field] = useForm({ name: "" });
//     <Input label="Name" required {...field("name")} />
import type { ComponentChildren } from "preact";
import { useId, useState } from "preact/hooks";
import { useRefusal } from "./refusal";

export interface Labelled {
  label: string;
  hint?: string;
  class?: string;
}

export interface Bound {
  name: string;
  value: string;
  onValue: (value: string) => void;
}

type Option = string | readonly [value: string, text: string];

const paired = (option: Option) => (typeof option === "string" ? [option, option] : option);

export function useForm<T extends Record<keyof T, string>>(first: T) {
  const [form, setForm] = useState(first);
  const set = (part: Partial<T>) => setForm((form) => ({ ...form, ...part }));
  const field = (name: keyof T & string): Bound => ({ name, value: form[name], onValue: (value) => set({ [name]: value } as Partial<T>) });
  return [form, field, set] as const;
}

export function Field({ label, hint, class: more = "", refusal, children }: Labelled & { refusal?: string; children: ComponentChildren }) {
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: the control is among the children
    <label class={`field ${more}`}>
      <span>{label}</span>
      {children}
      {refusal && (
        <small class="tiny bad" role="alert">
          {refusal}
        </small>
      )}
      {hint && !refusal && <small class="tiny faint">{hint}</small>}
    </label>
  );
}

const refusable = (refusal?: string) => ({ "data-refusable": true, "aria-invalid": refusal ? true : undefined });

interface InputProps extends Labelled, Bound {
  /** A key is seen while it is typed, a password is not; the browser fills in neither. */
  kind?: "key" | "password";
  required?: boolean;
  disabled?: boolean;
  placeholder?: string;
  /** Offered while somebody types. */
  suggestions?: readonly Option[];
}

const TYPED = {
  // A spelling checker may send the text elsewhere.
  key: { class: "in mono", spellcheck: false, autocapitalize: "off" },
  // With "off", browsers would still enter the password of the console.
  password: { autocomplete: "new-password" },
} as const;

export function Input({ label, hint, class: more, kind, onValue, suggestions, ...input }: InputProps) {
  const list = useId();
  const refusal = useRefusal(input.name);
  return (
    <Field label={label} hint={hint} class={more} refusal={refusal}>
      <input
        class="in"
        autocomplete="off"
        data-first={!input.disabled || undefined}
        {...refusable(refusal)}
        list={suggestions && list}
        type={(kind === "password" ? kind : undefined) as "text"}
        {...(kind && TYPED[kind])}
        {...input}
        onInput={(event) => onValue(event.currentTarget.value)}
      />
      {suggestions && (
        <datalist id={list}>
          {suggestions.map(paired).map(([value, text]) => (
            <option key={value} value={value} label={text} />
          ))}
        </datalist>
      )}
    </Field>
  );
}

export function Lines({ name, value, onValue, ...labelled }: Labelled & Bound) {
  const refusal = useRefusal(name);
  return (
    <Field {...labelled} refusal={refusal}>
      <textarea class="in lines" rows={3} {...refusable(refusal)} name={name} value={value} onInput={(event) => onValue(event.currentTarget.value)} />
    </Field>
  );
}

export function Select({ name, value, onValue, among, ...labelled }: Labelled & Bound & { among: readonly Option[] }) {
  const refusal = useRefusal(name);
  return (
    <Field {...labelled} refusal={refusal}>
      <select class="in" {...refusable(refusal)} data-first name={name} value={value} onChange={(event) => onValue(event.currentTarget.value)}>
        {among.map(paired).map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
    </Field>
  );
}
