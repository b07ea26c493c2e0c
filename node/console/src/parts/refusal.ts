// A refusal of the cluster that is about one field of a form is shown at that field.
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Coded } from "../codes/table";

/** By the code of a refusal, or by the cluster's word for a field: the names that such a field has in forms. */
const FIELDS: Readonly<Record<string, readonly string[]>> = {
  "currency-wrong": ["currency"],
  "amount-far-off": ["amount"],
  "edit-time-wrong": ["time"],
  "email-wrong": ["email"],
  "assignment-in-future": ["last"],
  "clears-beyond-limit": ["clearsAt"],
  "rule-duration-too-long": ["duration"],
  "tariff-term-open": ["last"],
  from: ["from", "first", "day"],
  to: ["last"],
  tax: ["taxPercent"],
  "serial number": ["serial"],
};

/** The field of `form` that a refusal names, if it can be seen and changed. */
export function refusedField(form: HTMLFormElement, { code, parameters: { field = "" } }: Coded): HTMLInputElement | undefined {
  const names = FIELDS[code] ?? FIELDS[field] ?? [field.replace(/[ _](\w)/g, (_, letter: string) => letter.toUpperCase())];
  const fields = [...form.querySelectorAll<HTMLInputElement>("[data-refusable]:enabled")];
  return fields.find((input) => names.includes(input.name) && !input.closest("details:not([open])"));
}

export const Refusal = createContext<{ field: string; text: string } | undefined>(undefined);

export function useRefusal(name?: string): string | undefined {
  const refusal = useContext(Refusal);
  return refusal && refusal.field === name ? refusal.text : undefined;
}
