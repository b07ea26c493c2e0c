import { expect, test } from "vitest";
import { language } from "../language/words";
import { bytes, decimal, number, percent, price, signed, total } from "./number";

test("a percentage is 100 only where nothing is missing", () => {
  expect(percent(1_197_999, 1_198_000)).toBe("99.99 %");
  expect(percent(1_198_000, 1_198_000)).toBe("100.00 %");
  expect(percent(0, 0)).toBe("–");
});

test("thousands have a comma, and large sizes a unit that fits", () => {
  expect(number(12480)).toBe("12,480");
  expect([0, 999, 1_500, 212_000_000].map(bytes)).toEqual(["0 B", "999 B", "1.5 kB", "212 MB"]);
});

test("a decimal keeps every digit, also those that a float would lose", () => {
  expect(["9007199254740993.10", "-1234.0000036", "-123", ""].map((text) => decimal(text))).toEqual(["9,007,199,254,740,993.10", "-1,234.0000036", "-123", "–"]);
  expect(["8.5", "12", "0.1234"].map(price)).toEqual(["8.50", "12.00", "0.1234"]);
  expect(["12.50", "-3", "0.00"].map(signed)).toEqual(["+12.50", "-3", "0.00"]);
});

test("a total is rounded to what its unit can tell, and gets no digits that it lacks", () => {
  expect(["193696.856", "999.5", "-0.4", "-2.5", "1285", ""].map((text) => total(text, "kWh"))).toEqual(["193,697", "1,000", "0", "-3", "1,285", "–"]);
  expect(["3.13", "0.0005", "9.99951"].map((text) => total(text, "MWh"))).toEqual(["3.13", "0.001", "10.000"]);
  expect(total("1.23456", "m3")).toBe("1.23456");
});

test("German has a decimal comma, and points between thousands", () => {
  language.value = "de";
  expect([number(1234.5, 1), decimal("-1234567.50"), percent(1, 8)]).toEqual(["1.234,5", "-1.234.567,50", "12,50 %"]);
  language.value = "en";
});
