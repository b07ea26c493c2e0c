// Messages of the cluster in the language of the page. It sends them in English, with a code and parameters.
import { number } from "../format/number";
import { when } from "../format/time";
import { language, said } from "../language/words";
import { doubtName } from "./doubts";
import { type Filter, REASONS } from "./generated/catalogue";
import type { Coded, Table, Wording } from "./table";
import { changes, FLAGS, term } from "./terms";

const FILTERS: Readonly<Record<Filter, (value: string) => string>> = {
  changes,
  distance: (ms) => String(Math.round(Math.abs(Number(ms)) / 1000)),
  flag: (flag) => FLAGS[flag] ?? flag,
  flags: (list) => list.split(", ").map((flag) => doubtName(flag).toLowerCase()).join(said([", ", "，"])),
  number: (value) => number(Number(value)),
  percent: (permille) => (Number(permille) / 10).toFixed(0),
  reason: (code) => say(REASONS, { code, parameters: {} }) ?? said([`is silent (${code})`, `无应答（${code}）`]),
  seconds: (ms) => (Number(ms) / 1000).toFixed(1),
  term,
  time: (ms) => when(Number(ms)),
};

function filled(table: Table, { code, parameters }: Coded, key: Exclude<keyof Wording, "when">): string | undefined {
  const counts = (wording: Wording) =>
    Object.entries(wording.when ?? {}).every(([name, values]) => values.includes(parameters[name] ?? ""));
  const text = table[code]?.find((wording) => wording[key] !== undefined && counts(wording))?.[key];
  return text?.replace(/\{(\w+)(?:\|(\w+))?\}/g, (_, name: string, filter: Filter | undefined) => {
    const value = parameters[name] ?? "";
    return filter ? FILTERS[filter](value) : value;
  });
}

/** undefined where the cluster's own sentence has to be shown: mostly in English, and for the codes of a later release. */
export const say = (table: Table, coded: Coded): string | undefined =>
  filled(table, coded, language.value === "zh" ? "zh" : "en");

/** What to do about it; undefined as in `say`. */
export const remedy = (table: Table, coded: Coded): string | undefined =>
  filled(table, coded, language.value === "zh" ? "remedyZh" : "remedyEn");
