// Findings of the heat analysis in the language of the page.
import type { Finding } from "../api/generated/heat_pb";
import { named } from "./bills";
import { FINDING_LABELS, FINDINGS } from "./generated/catalogue";
import { problemText } from "./problems";

export const kindName = named(Object.fromEntries(Object.entries(FINDING_LABELS).map(([kind, { name }]) => [kind, name])));

/** What was found, and what to check on site. */
export function findingText({ kind, parameters, what, check }: Finding): readonly [what: string, check: string] {
  const [found, step] = problemText({ code: kind, parameters, what, remedy: check }, FINDINGS);
  return [found.replaceAll(" m3", " m³"), step];
}
