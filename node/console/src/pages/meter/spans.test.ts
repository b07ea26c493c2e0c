import { expect, test } from "vitest";
import { type Span, lengthOf, usualSpan } from "./spans";

const minutes = (span: Span, since: number) => lengthOf(span, since * 60_000) / 60_000;

test("the day of a new meter is shortened, but never leaves out one of its slots", () => {
  expect([3, 11, 360, 361, 9_000].map((since) => minutes("day", since))).toEqual([10, 60, 360, 1_440, 1_440]);
  expect(minutes("week", 3)).toBe(7 * 1_440);
});

test("a meter's page opens on a span that shows curves", () => {
  const every = (hours: number) => usualSpan([0, 1].map((slot) => ({ begin: slot * hours * 3_600_000, end: (slot + 1) * hours * 3_600_000 })));
  expect([0.25, 1, 6, 24, 720].map(every)).toEqual(["day", "day", "week", "month", "year"]);
  expect(usualSpan([])).toBe("day");
});
