// A field for a number or a day. People see and type it as their language writes it; the form has it as the API does.
//     <ValueInput label="Price" kind="decimal" required {...field("price")} />
// While the text cannot be read, the value is empty and the form cannot be sent.
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { language, words } from "../language/words";
import { DayPicker } from "./DayPicker";
import type { Bound, Labelled } from "./Field";
import { faultOf, type Kind, NOTATIONS, printed } from "./notations";
import { useRefusal } from "./refusal";
import "./valueInput.css";

const w = words({
  like: (example: string) => [`e.g. ${example}`, `如 ${example}`, `z. B. ${example}`],
  readAs: (digits: string) => [`Read as ${digits}`, `按 ${digits} 处理`, `Gelesen als ${digits}`],
});

interface Props extends Labelled, Omit<Bound, "name"> {
  kind: Kind;
  name?: string;
  required?: boolean;
  disabled?: boolean;
  min?: string;
  max?: string;
  /** Only screen readers get the label. */
  isBare?: boolean;
}

/** 1,065 is a thousand and more to some, and little more than one to others. */
const ONE_GROUP = /^-?\d{1,3}[.,]\d{3}$/;

export function ValueInput({ label, hint, class: more = "", kind, value, onValue, min, max, isBare, ...rest }: Props) {
  const { parse, example, inputMode, picker } = NOTATIONS[kind];
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState<string>();
  // Half a text is not complained about.
  const [isTyping, setTyping] = useState(false);
  const [isGrouped, setGrouped] = useState(false);
  const text = typed ?? printed(kind, value);
  const fault = faultOf(kind, text, min, max);
  useLayoutEffect(() => input.current?.setCustomValidity(fault), [fault]);
  // The same text is another number in another language.
  useLayoutEffect(() => setTyped(undefined), [language.value]);
  useLayoutEffect(() => {
    const isFromOutside = document.activeElement !== input.current && value !== (parse(text) ?? "");
    if (isFromOutside) setTyped(undefined);
  }, [value]);
  const type = (text: string) => {
    setTyped(text);
    setTyping(true);
    setGrouped(ONE_GROUP.test(text.trim()));
    onValue(parse(text) ?? "");
  };
  const finish = () => {
    setTyping(false);
    if (!fault) setTyped(undefined);
  };
  const refusal = useRefusal(rest.name);
  const isWrong = Boolean(refusal) || (Boolean(fault) && !isTyping);
  const note = isWrong ? fault || refusal : isGrouped && /^-?\d+$/.test(value) ? w.readAs(value) : hint;
  return (
    <div class={`field value-field ${more}`}>
      <span class={isBare ? "unseen" : undefined}>
        <label for={id}>{label}</label>
      </span>
      <div class="value-box">
        <input
          ref={input}
          id={id}
          class="in"
          autocomplete="off"
          inputMode={inputMode}
          placeholder={inputMode || rest.disabled ? undefined : w.like(printed(kind, example))}
          data-first={!rest.disabled || undefined}
          data-refusable
          aria-invalid={isWrong}
          aria-describedby={note ? `${id}-note` : undefined}
          {...rest}
          value={text}
          onInput={(event) => type(event.currentTarget.value)}
          onBlur={finish}
          onInvalid={finish}
        />
        {picker && !rest.disabled && (
          <DayPicker label={label} type={picker} value={value} min={min} max={max} onPick={(picked) => type(printed(kind, picked))} />
        )}
      </div>
      {note && (
        <small id={`${id}-note`} class={`tiny ${isWrong ? "bad" : "faint"}`} role={isWrong ? "alert" : undefined}>
          {note}
        </small>
      )}
    </div>
  );
}
