// Messages of the cluster in the language of the page. It sends them in English, with a code and parameters.
import { dayText, momentText, monthText } from "../format/calendar";
import { dayBefore } from "../format/days";
import { counted, decimal, number } from "../format/number";
import { when } from "../format/time";
import { language, said } from "../language/words";
import { doubtName } from "./doubts";
import { type Filter, REASONS } from "./generated/catalogue";
import type { Coded, Table, Wording } from "./table";
import { changes, flagText, term } from "./terms";

/** 2026-11, 2026-11-01, 2026-11-01 14:30, or a moment with its offset; undefined for anything else. */
function calendarText(value: string): string | undefined {
  if (/^\d{4}-\d\d$/.test(value)) return monthText(value);
  const [, day, time, zone] = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d)?)(?:\.\d+)? ?(Z|UTC|[+-]\d\d:\d\d)?)?$/.exec(value) ?? [];
  if (!day || !time) return day && dayText(day);
  const ms = zone ? Date.parse(`${day}T${time}${zone.replace("UTC", "Z")}`) : Number.NaN;
  return Number.isNaN(ms) ? momentText(`${day}T${time}`) : when(ms);
}

/** German nouns keep their capital. */
const midSentence = (name: string): string => said([name.toLowerCase(), name, name]);

const FILTERS: Readonly<Record<Filter, (value: string) => string>> = {
  changes,
  day: (value) => calendarText(value) ?? term(value),
  decimal: (value) => value.replace(/^-?\d+(\.\d+)?(?= |$)/, (digits) => decimal(digits)),
  distance: (ms) => number(Math.abs(Number(ms)) / 1000),
  end: (value) => (/^\d{4}-\d\d-\d\d$/.test(value) ? dayText(dayBefore(value)) : FILTERS.day(value)),
  flag: flagText,
  flags: (list) => list.split(", ").map((flag) => midSentence(doubtName(flag))).join(said([", ", "，", ", "])),
  number: (value) => number(Number(value)),
  percent: (permille) => number(Number(permille) / 10),
  reason: (code) => say(REASONS, { code, parameters: {} }) ?? said([`is silent (${code})`, `无应答（${code}）`, `ist stumm (${code})`]),
  seconds: (ms) => number(Number(ms) / 1000, 1),
  term,
  time: (ms) => when(Number(ms)),
};

function filled(table: Table, { code, parameters }: Coded, key: Exclude<keyof Wording, "when">): string | undefined {
  const counts = (wording: Wording) =>
    Object.entries(wording.when ?? {}).every(([name, values]) => values.some((value) => (parameters[/^\{(\w+)\}$/.exec(value)?.[1] ?? ""] ?? value) === (parameters[name] ?? "")));
  const text = table[code]?.find((wording) => wording[key] !== undefined && counts(wording))?.[key];
  return text?.replace(/\{(\w+)(?::([^|}]+))?(?:\|(\w+))?\}/g, (_, name: string, noun: string | undefined, filter: Filter | undefined) => {
    const value = parameters[name] ?? "";
    const [one, many] = noun?.split("/") ?? [];
    if (one) return counted(Number(value), one, many);
    return filter ? FILTERS[filter](value) : value;
  });
}

/** undefined where the cluster's own sentence has to be shown: mostly in English, and for the codes of a later release. */
export const say = (table: Table, coded: Coded): string | undefined =>
  filled(table, coded, language.value);

/** What to do about it; undefined as in `say`. */
export const remedy = (table: Table, coded: Coded): string | undefined =>
  filled(table, coded, said(["remedyEn", "remedyZh", "remedyDe"]));
