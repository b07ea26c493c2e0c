import { expect, test } from "vitest";
import { byAmount, sortedBy } from "./SortHeading";

const KEYS = { name: (text: string) => text, amount: byAmount };

test("numbers in names go by their value, and what has no value comes last either way", () => {
  expect(sortedBy(["m10", "", "m9"], KEYS, "name")).toEqual(["m9", "m10", ""]);
  expect(sortedBy(["", "-3", "0", "1.5", "1.25"], KEYS, "-amount")).toEqual(["1.5", "1.25", "0", "-3", ""]);
});

test("an unknown column leaves the order", () => {
  expect(sortedBy(["b", "a"], KEYS, "constructor")).toEqual(["b", "a"]);
});
