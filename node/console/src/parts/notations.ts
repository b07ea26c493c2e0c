// How each kind of value is shown in a field, and read from it.
import { dayText, momentText, monthText, yearlyText } from "../format/calendar";
import { decimal } from "../format/number";
import { parseDay, parseDecimal, parseMoment, parseMonth, parseWhole, parseYearly } from "../format/parse";
import { words } from "../language/words";

const w = words({
  decimal: ["is not clear as a number", "不是明确的数字", "ist keine eindeutige Zahl"],
  whole: ["is not a whole number", "不是整数", "ist keine ganze Zahl"],
  day: ["is not a day", "不是有效的日期", "ist kein Datum"],
  yearly: ["is not a day and a month", "不是有效的月和日", "ist kein Tag mit Monat"],
  month: ["is not a month", "不是有效的月份", "ist kein Monat"],
  moment: ["is not a day with a time", "不是有效的日期和时间", "ist kein Datum mit Uhrzeit"],
  wrong: (text: string, fault: string, example: string) => [
    `"${text}" ${fault}: write it like ${example}`,
    `“${text}”${fault}：请写成 ${example} 的形式`,
    `„${text}“ ${fault}: Schreiben Sie etwa ${example}`,
  ],
  below: (text: string, least: string) => [
    `"${text}" is out of range: give ${least} or a value after it`,
    `“${text}”超出范围：请填写 ${least} 或其后的值`,
    `„${text}“ ist nicht möglich: Geben Sie einen Wert ab ${least} an`,
  ],
  above: (text: string, most: string) => [
    `"${text}" is out of range: give a value up to ${most}`,
    `“${text}”超出范围：请填写不超过 ${most} 的值`,
    `„${text}“ ist nicht möglich: Geben Sie einen Wert bis ${most} an`,
  ],
});

interface Notation {
  print: (value: string) => string;
  parse: (typed: string) => string | undefined;
  example: string;
  /** The keyboard of a number. */
  inputMode?: "decimal" | "numeric";
  /** The browser's own calendar. */
  picker?: "date" | "datetime-local";
}

export type Kind = "decimal" | "whole" | "day" | "moment" | "month" | "yearly";

export const NOTATIONS: Readonly<Record<Kind, Notation>> = {
  decimal: { print: decimal, parse: parseDecimal, example: "1234.56", inputMode: "decimal" },
  whole: { print: String, parse: parseWhole, example: "12", inputMode: "numeric" },
  day: { print: dayText, parse: parseDay, example: "2026-12-31", picker: "date" },
  moment: { print: momentText, parse: parseMoment, example: "2026-12-31T14:30", picker: "datetime-local" },
  month: { print: monthText, parse: parseMonth, example: "2026-11" },
  yearly: { print: yearlyText, parse: parseYearly, example: "11-15" },
};

/** With the spaces that a keyboard has. */
export const printed = (kind: Kind, value: string): string => value && NOTATIONS[kind].print(value).replaceAll("\u00a0", " ");

/** What is wrong with a text, and the remedy; empty if nothing is. */
export function faultOf(kind: Kind, typed: string, min?: string, max?: string): string {
  const { parse, example, inputMode } = NOTATIONS[kind];
  const text = typed.trim();
  if (!text) return "";
  const value = parse(text);
  if (value === undefined) return w.wrong(text, w[kind], printed(kind, example));
  const isBefore = (one: string, other: string) => (inputMode ? Number(one) < Number(other) : one < other);
  if (min && isBefore(value, min)) return w.below(text, printed(kind, min));
  return max && isBefore(max, value) ? w.above(text, printed(kind, max)) : "";
}
