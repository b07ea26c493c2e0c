// What is chosen for a round. It stands in the address, so that the list can be sent to a phone.
import { path, query } from "../../../browser/address";

/** The cluster takes no more. */
export const CHOSEN_MAX = 200;

export type Kind = "finding" | "meter";

export const chosen = (kind: Kind): string[] => new URLSearchParams(query()).getAll(kind);

/** This page's address with other findings or meters. */
export function withChosen(choice: Partial<Record<Kind, readonly string[]>>): string {
  const words = new URLSearchParams(query());
  for (const [kind, values] of Object.entries(choice)) {
    words.delete(kind);
    for (const value of new Set(values)) words.append(kind, value);
  }
  return `${path()}?${words}`;
}
