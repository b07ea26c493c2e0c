import { expect, test } from "vitest";
import { pageSize } from "./pages";

test("the homes of many buildings come in smaller pages", () => {
  expect(["unit=1", "station=N, unit=1", "building=2,unit=1", "station=unit", ""].map(pageSize)).toEqual([200, 200, 1_000, 1_000, 1_000]);
});
