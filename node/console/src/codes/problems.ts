// The cluster's problems in the language of the page.
import { language } from "../language/words";
import { causeStep, causeTitle } from "./causes";
import { CAUSES, PROBLEMS } from "./generated/catalogue";
import { remedy, say } from "./say";
import type { Coded } from "./table";

export interface Trouble extends Coded {
  what: string;
  remedy: string;
}

/** Causes of silent meters are problems, too; Today shows them in its own way. */
export const isCause = (problem: { code: string }): boolean => problem.code in CAUSES;

/** What is wrong, and what to do next. */
export function problemText(problem: Trouble, table = PROBLEMS): readonly [what: string, remedy: string] {
  const [what, step] = [capital(problem.what), capital(problem.remedy)];
  if (isCause(problem)) return [causeTitle(problem, what), causeStep(problem, step)];
  const sentence = say(table, problem) ?? what;
  // A Chinese sentence may begin with a name, which has to stay as it is.
  return [language.value === "zh" ? sentence : capital(sentence), remedy(table, problem) ?? step];
}

/** The cluster's sentences begin with a small letter. One that begins with an address, a path or a key stays as it is. */
export const capital = (text: string): string => (/^\S*[\d/_=]/.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1));
