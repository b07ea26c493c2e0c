// Findings of the heat analysis in the language of the page.
import type { Finding } from "../api/generated/heat_pb";
import { said } from "../language/words";
import { named } from "./bills";
import { FINDING_LABELS, FINDINGS, INDICATIONS } from "./generated/catalogue";
import { problemText } from "./problems";
import { remedy, say } from "./say";

export const kindName = named(Object.fromEntries(Object.entries(FINDING_LABELS).map(([kind, { name }]) => [kind, name])));

/** Those about the rooms of a whole building, which concern each of its homes. */
export const BUILDING_KINDS: readonly string[] = ["cold-building", "overheated-building", "uneven-building"];

type Found = Pick<Finding, "kind" | "parameters" | "what" | "check" | "indication">;

/** What was found, and what to check on site. Where the evidence points to a cause, both name it. */
export function findingText({ kind, parameters, what, check, indication }: Found): readonly [what: string, check: string] {
  const [found, step] = problemText({ code: kind, parameters, what, remedy: check }, FINDINGS);
  const sentence = found.replaceAll(" m3", " m³");
  // The cluster's own sentence, which stands for an unknown kind, has the indication already.
  if (!indication || !(kind in FINDINGS)) return [sentence, step];
  const coded = { code: indication, parameters };
  const cause = say(INDICATIONS, coded) ?? what.split(": ").at(-1);
  return [`${sentence}${said([": ", "：", ": "])}${cause}`, remedy(INDICATIONS, coded) ?? check];
}
