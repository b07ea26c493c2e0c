import { afterEach, describe, expect, test } from "vitest";
import { LANGUAGES, language } from "../language/words";
import { dayText, momentText, monthText, yearlyText } from "./calendar";
import { decimal } from "./number";
import { parseDay, parseDecimal, parseMoment, parseMonth, parseWhole, parseYearly } from "./parse";

const CASES = 2000;

/** Whole numbers below a limit, the same in every run. */
function seeded(seed: number): (limit: number) => number {
  let state = seed;
  return (limit) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % limit;
  };
}

function someDecimal(below: (limit: number) => number): string {
  const digits = (count: number) => Array.from({ length: count }, () => below(10)).join("");
  const whole = below(4) ? `${1 + below(9)}${digits(below(20))}` : "0";
  return `${below(4) ? "" : "-"}${whole}${below(3) ? `.${digits(1 + below(8))}` : ""}`;
}

afterEach(() => {
  language.value = "en";
});

describe.each(LANGUAGES)("in %s", (code) => {
  test("a printed decimal is read with all its digits, also without its separators of thousands", () => {
    language.value = code;
    const below = seeded(1);
    for (let count = 0; count < CASES; count++) {
      const value = someDecimal(below);
      expect(parseDecimal(decimal(value))).toBe(value);
      expect(parseDecimal(code === "de" ? value.replace(".", ",") : value)).toBe(value);
    }
  });

  test("the other decimal mark gives the same number, unless three digits follow it", () => {
    language.value = code;
    const below = seeded(2);
    for (let count = 0; count < CASES; count++) {
      const value = someDecimal(below);
      if (/[1-9]\d*\.\d{3}$/.test(value)) continue;
      expect(parseDecimal(code === "de" ? value : value.replace(".", ","))).toBe(value);
    }
  });

  test("printed days, months and moments are read, and so are those of the API", () => {
    language.value = code;
    const below = seeded(3);
    for (let count = 0; count < CASES; count++) {
      const moment = new Date(below(120_000_000) * 60_000).toISOString().slice(0, 16);
      for (const [value, print, parse] of [
        [moment, momentText, parseMoment],
        [moment.slice(0, 10), dayText, parseDay],
        [moment.slice(0, 7), monthText, parseMonth],
        [moment.slice(5, 10), yearlyText, parseYearly],
      ] as const) {
        expect([parse(print(value)), parse(value)]).toEqual([value, value]);
      }
    }
  });

  test("what is malformed or may mean two things is refused", () => {
    language.value = code;
    const numbers = ["", "-", ".", "1e3", "12 kWh", "1,2,3", "1.2.3", "12,34.5", "12.34,5", "1 000", "--1", "5.", "0x10"];
    expect(numbers.filter(parseDecimal)).toEqual([]);
    expect(["11/12/2026", "31.04.2026", "29.02.2026", "2026-13-01", "1.1.26", "1 Ju 2026"].filter(parseDay)).toEqual([]);
    expect(["2026-11-01", "2026-11-01 24:00", "2026-11-01 10:60"].filter(parseMoment)).toEqual([]);
  });
});

test.each([
  ["en", "1,065.81", "1065.81"],
  ["en", "1,065", "1065"],
  ["en", "0,12", "0.12"],
  ["en", "0,120", "0.120"],
  ["en", " +.5 ", "0.5"],
  ["en", "1234,567", undefined],
  ["en", "1.065,81", undefined],
  ["de", "1.065,81", "1065.81"],
  ["de", "1.065", "1065"],
  ["de", "1,065", "1.065"],
  ["de", "0.12", "0.12"],
  ["de", "1234.567", undefined],
  ["de", "1,065.81", undefined],
  ["zh", "１２。５", "12.5"],
] as const)("in %s, %s is %s", (code, typed, value) => {
  language.value = code;
  expect(parseDecimal(typed)).toBe(value);
});

test("a whole number has no decimals", () => {
  expect(["2,400", "2.4"].map(parseWhole)).toEqual(["2400", undefined]);
});

test.each([
  ["en", "1 Mar 2026 05:17", "March 2026"],
  ["zh", "2026-03-01 05:17", "2026-03"],
  ["de", "01.03.2026 05:17", "März 2026"],
] as const)("%s writes %s and %s", (code, moment, month) => {
  language.value = code;
  expect([momentText("2026-03-01T05:17").replaceAll("\u00a0", " "), monthText("2026-03")]).toEqual([moment, month]);
});
