// What silent meters have in common: its name, and what to do first.
import { CAUSES } from "./generated/catalogue";
import { remedy, say } from "./say";
import type { Coded } from "./table";

/** `otherwise` is the cluster's own sentence, for codes of a newer cluster. A building may lack its station or community. */
export const causeTitle = (cause: Coded, otherwise: string): string =>
  say(CAUSES, cause)?.replace(/ +/g, " ").trim() ?? otherwise;

export const causeStep = (cause: Coded, otherwise: string): string => remedy(CAUSES, cause) ?? otherwise;
