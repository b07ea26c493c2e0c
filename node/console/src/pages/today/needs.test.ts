import { expect, test } from "vitest";
import { isUndrafted } from "./needs";

const NOVEMBER = { first: "2026-11-01", last: "2026-11-30" };
const run = (from: string, to: string, state = "issued") => ({ from, to, state });

test("last month waits until a run reaches its end", () => {
  expect(isUndrafted([], NOVEMBER)).toBe(true);
  expect(isUndrafted([run("2026-10-01", "2026-11-01"), run("2026-11-01", "2026-12-01", "discarded")], NOVEMBER)).toBe(true);
  expect(isUndrafted([run("2026-10-01", "2026-11-01"), run("2026-11-01", "2026-12-01", "draft")], NOVEMBER)).toBe(false);
});

test("a plant that bills by the year is not reminded of months", () => {
  expect(isUndrafted([run("2025-01-01", "2026-01-01")], NOVEMBER)).toBe(false);
});
