import { expect, test } from "vitest";
import { linePath, markedSpots } from "./shapes";

test("a gap breaks a line, a zero does not, and a value between two gaps is still seen", () => {
  const spots = [0, 5, undefined, 7, undefined].map((y, x) => ({ x, y }));
  expect(linePath(spots)).toBe("M0 0L1 5M3 7");
  expect(markedSpots(spots, 1).map(({ x }) => x)).toEqual([3]);
});
