// What people type, as the API takes it. Each function reads what the console prints, and gives undefined for what it cannot read.
import { ENGLISH_MONTHS, GERMAN_MONTHS } from "./calendar";
import { decimalMark, groupMark } from "./number";

/** Without the full-width digits of Chinese keyboards, and with plain spaces. */
const plain = (typed: string): string => typed.normalize("NFKC").replaceAll("。", ".").replaceAll("−", "-").trim();

/** The digits before and after the decimal mark. */
function digitsOf(text: string): readonly [whole?: string, fraction?: string] {
  const [mark, group] = [`[${decimalMark()}]`, `[${groupMark()}]`];
  const own = new RegExp(`^(\\d*|[1-9]\\d{0,2}(?:${group}\\d{3})+)(?:${mark}(\\d+))?$`).exec(text);
  if (own) return [own[1]?.replace(/\D/g, ""), own[2]];
  const [, whole, fraction] = new RegExp(`^(\\d*)${group}(\\d+)$`).exec(text) ?? [];
  // 1234,567 may be a decimal, or lack one separator of thousands.
  return fraction?.length === 3 && /[1-9]/.test(whole ?? "") ? [] : [whole, fraction];
}

/** `1065.81` with all its digits. The other language's decimal mark counts where it cannot separate thousands. */
export function parseDecimal(typed: string): string | undefined {
  const [, sign, unsigned = ""] = /^([+-]?)(.*)$/.exec(plain(typed)) ?? [];
  const [whole, fraction] = digitsOf(unsigned);
  if (!whole && !fraction) return undefined;
  return `${sign === "-" ? "-" : ""}${whole?.replace(/^0+/, "") || "0"}${fraction ? `.${fraction}` : ""}`;
}

export function parseWhole(typed: string): string | undefined {
  const value = parseDecimal(typed);
  return value?.includes(".") ? undefined : value;
}

/** Of digits, or of a name with at least its first three letters; 0 if there is no such name. */
function monthNumber(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  const begins = (name = "") => text.length >= 3 && name.toLowerCase().startsWith(text.toLowerCase());
  return ENGLISH_MONTHS.findIndex((name, index) => begins(name) || begins(GERMAN_MONTHS[index])) + 1;
}

/** By the first of `forms` that fits. A leap year and the first day stand in for the parts that it lacks. */
function dayBy(forms: readonly RegExp[], typed: string): string | undefined {
  const parts = forms.map((form) => form.exec(plain(typed))?.groups).find(Boolean);
  if (!parts) return undefined;
  const { year = "2000", month = "", day = "1" } = parts;
  const written = `${year}-${String(monthNumber(month)).padStart(2, "0")}-${day.padStart(2, "0")}`;
  // 31 April would become 1 May.
  return new Date(`${written}T00:00Z`).toJSON()?.startsWith(written) ? written : undefined;
}

// 11/12/2026 is not among them: it is in November for some, and in December for others.
const DAYS = [
  /^(?<year>[12]\d{3})[-/年](?<month>\d\d?)[-/月](?<day>\d\d?)日?$/,
  /^(?<day>\d\d?)\. ?(?<month>\d\d?)\. ?(?<year>[12]\d{3})$/,
  /^(?<day>\d\d?)\.? (?<month>\p{L}+)\.? (?<year>[12]\d{3})$/u,
];
const MONTHS = [/^(?<year>[12]\d{3})[-/年](?<month>\d\d?)月?$/, /^(?<month>\d\d?|\p{L}+)[./ ] ?(?<year>[12]\d{3})$/u];
const YEARLY = [/^(?<month>\d\d?)[-月](?<day>\d\d?)日?$/, /^(?<day>\d\d?)\.(?<month>\d\d?)\.?$/, /^(?<day>\d\d?)\.? (?<month>\p{L}+)\.?$/u];

/** `2026-12-21` */
export const parseDay = (typed: string): string | undefined => dayBy(DAYS, typed);

/** `2026-12` */
export const parseMonth = (typed: string): string | undefined => dayBy(MONTHS, typed)?.slice(0, -3);

/** A day of every year: `12-21` */
export const parseYearly = (typed: string): string | undefined => dayBy(YEARLY, typed)?.slice(5);

/** `2026-12-21T05:17` */
export function parseMoment(typed: string): string | undefined {
  const [, date = "", hour = "", minute] = /^(.+?)(?:T|,? +)([01]?\d|2[0-3]):([0-5]\d)$/.exec(plain(typed)) ?? [];
  const day = parseDay(date);
  return day && `${day}T${hour.padStart(2, "0")}:${minute}`;
}
