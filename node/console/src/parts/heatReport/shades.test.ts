import { expect, test } from "vitest";
import { limitsOf, shadeOf } from "./shades";

test("one wild home does not make the others look alike", () => {
  const homes = [...Array.from({ length: 19 }, (_, index) => 100 + index), 9_000];
  const limits = limitsOf(homes);
  expect(new Set(homes.map((home) => shadeOf(home, limits))).size).toBe(5);
  expect(shadeOf(9_000, limits)).toBe(4);
});

test("the only home that differs stands out, and homes that are alike are all pale", () => {
  const cooling = [...Array.from({ length: 30 }, () => 30), 8];
  expect([8, 30].map((value) => shadeOf(value, limitsOf(cooling), true))).toEqual([4, 0]);
  expect([shadeOf(5, limitsOf([5, 5])), shadeOf(5, limitsOf([]), true)]).toEqual([0, 0]);
});
