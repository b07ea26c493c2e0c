import { expect, test } from "vitest";
import { aligned, bytes, number, percent, decimal, signed } from "./number";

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
  expect(["1200", "0.125", ""].map(aligned(["1200", "0.125", ""]))).toEqual(["1,200.000", "0.125", "–"]);
  expect(["12.50", "-3", "0.00"].map(signed)).toEqual(["+12.50", "-3", "0.00"]);
});
