// Fields of a form:
//     const [form, field] = useForm({ name: "" });
//     <Input label="Name" required {...field("name")} />
import type { ComponentChildren } from "preact";
import { useId, useState } from "preact/hooks";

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

export function useForm<T extends Record<keyof T, string>>(first: T) {
  const [form, setForm] = useState(first);
  const set = (part: Partial<T>) => setForm((form) => ({ ...form, ...part }));
  const field = (name: keyof T & string): Bound => ({ name, value: form[name], onValue: (value) => set({ [name]: value } as Partial<T>) });
  return [form, field, set] as const;
}

export function Field({ label, hint, class: more = "", children }: Labelled & { children: ComponentChildren }) {
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: the control is among the children
    <label class={`field ${more}`}>
      <span>{label}</span>
      {children}
      {hint && <small class="tiny faint">{hint}</small>}
    </label>
  );
}

interface InputProps extends Labelled, Bound {
  /** A key is seen while it is typed, a password is not; the browser fills in neither. */
  kind?: "key" | "password";
  required?: boolean;
  disabled?: boolean;
  placeholder?: string;
  /** Offered while somebody types. */
  suggestions?: readonly string[];
}

const TYPED = {
  // A spelling checker may send the text elsewhere.
  key: { class: "in mono", spellcheck: false, autocapitalize: "off" },
  // With "off", browsers would still enter the password of the console.
  password: { autocomplete: "new-password" },
} as const;

export function Input({ label, hint, class: more, kind, onValue, suggestions, ...input }: InputProps) {
  const list = useId();
  return (
    <Field label={label} hint={hint} class={more}>
      <input
        class="in"
        autocomplete="off"
        data-first={!input.disabled || undefined}
        list={suggestions && list}
        type={(kind === "password" ? kind : undefined) as "text"}
        {...(kind && TYPED[kind])}
        {...input}
        onInput={(event) => onValue(event.currentTarget.value)}
      />
      {suggestions && (
        <datalist id={list}>
          {suggestions.map((value) => (
            <option key={value} value={value} />
          ))}
        </datalist>
      )}
    </Field>
  );
}

export function Lines({ name, value, onValue, ...labelled }: Labelled & Bound) {
  return (
    <Field {...labelled}>
      <textarea class="in lines" rows={3} name={name} value={value} onInput={(event) => onValue(event.currentTarget.value)} />
    </Field>
  );
}

export function Select({
  name,
  value,
  onValue,
  among,
  ...labelled
}: Labelled & Bound & { among: readonly (string | readonly [value: string, text: string])[] }) {
  const options = among.map((option) => (typeof option === "string" ? [option, option] : option));
  return (
    <Field {...labelled}>
      <select class="in" data-first name={name} value={value} onChange={(event) => onValue(event.currentTarget.value)}>
        {options.map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
    </Field>
  );
}
