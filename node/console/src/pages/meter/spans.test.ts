import { expect, test } from "vitest";
import { type Span, lengthOf } from "./spans";

const minutes = (span: Span, since: number) => lengthOf(span, since * 60_000) / 60_000;

test("the day of a new meter is shortened, but never leaves out one of its slots", () => {
  expect([3, 11, 360, 361, 9_000].map((since) => minutes("day", since))).toEqual([10, 60, 360, 1_440, 1_440]);
  expect(minutes("week", 3)).toBe(7 * 1_440);
});
