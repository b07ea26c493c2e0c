// What silent meters have in common: its name, and what to do first.
import { ADVICES, CAUSES } from "./generated/catalogue";
import { remedy, say } from "./say";
import type { Coded } from "./table";

/** `otherwise` is the cluster's own sentence, for codes of a newer cluster. A building may lack its station or community. */
export const causeTitle = (cause: Coded, otherwise: string): string =>
  say(CAUSES, cause)?.replace(/ +/g, " ").trim() ?? otherwise;

/** The cluster's advice for one line or meter goes before the general remedy. Its English is in `otherwise`. */
export function causeStep(cause: Coded, otherwise: string): string {
  const { advice } = cause.parameters;
  return (advice ? say(ADVICES, { ...cause, code: advice }) : remedy(CAUSES, cause)) ?? otherwise;
}
