import { expect, test } from "vitest";
import { gridLines } from "../scale";
import { amount, changeText, shareText, shown } from "./figures";

test("a small home in MWh keeps its digits, and a plant in kWh has no decimals", () => {
  expect([amount(0.04517, "MWh"), amount(1_234_567.8, "kWh"), amount(31.26, "K"), amount(0, "GJ")]).toEqual(["0.0452 MWh", "1,234,568 kWh", "31.3 K", "0 GJ"]);
  expect([shown(-0.04, 1), shown(undefined, 1)]).toEqual(["0.0", "–"]);
});

test("a share is not rounded to nothing or to all", () => {
  expect([0, 0.0001, 0.126, 0.999, 1].map(shareText)).toEqual(["0 %", "< 1 %", "13 %", "99 %", "100 %"]);
  expect([0.123, -0.5, -0.001].map(changeText)).toEqual(["+12 %", "−50 %", "0 %"]);
});

test("grid lines enclose all values, also frost and a flat line", () => {
  expect(gridLines([-7.5, 4], false, 4)).toEqual([-10, -5, 0, 5]);
  expect(gridLines([0, 0], true, 4)).toEqual([0, 1]);
  expect(gridLines([30, 41], true, 5)).toEqual([0, 10, 20, 30, 40, 50]);
});
