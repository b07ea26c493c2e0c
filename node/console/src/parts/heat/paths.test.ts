import { expect, test } from "vitest";
import { barsPath, linePath } from "./paths";

const x = (day: number) => 100 * day;
const y = (value: number) => 50 - value;

test("a line is broken where a day has no value, and a lone day is seen", () => {
  expect(linePath([1, 2, undefined, 3], x, y)).toBe("M50 49L150 48M348 47h4");
});

test("a day without use has a thin bar, and a day without a value has none", () => {
  expect(barsPath([0, undefined, 20], x, y)).toBe("M26 50v-1h48V50zM226 50v-20h48V50z");
});
