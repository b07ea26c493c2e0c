import { expect, test } from "vitest";
import { faultOf } from "./notations";

test("a fault names the text and the remedy", () => {
  expect(faultOf("decimal", "1.065,81")).toBe('"1.065,81" is not clear as a number: write it like 1,234.56');
  expect(faultOf("day", "11/12/2026")).toBe('"11/12/2026" is not a day: write it like 31 Dec 2026');
  expect(faultOf("day", " ")).toBe("");
});

test("numbers are compared with their limits as numbers, and days as days", () => {
  expect(faultOf("whole", "9", "2", "10")).toBe("");
  expect(faultOf("whole", "11", "2", "10")).toContain("up to 10");
  expect(faultOf("day", "2 Nov 2026", "2026-11-02")).toBe("");
  expect(faultOf("day", "1 Nov 2026", "2026-11-02")).toContain("give 2 Nov 2026");
});
