import { expect, test } from "vitest";
import { ReadingSchema } from "../../../api/generated/admin_pb";
import { message } from "../../../api/numbers";
import { points } from "./curves";
import { gaps } from "./gaps";
import { scale } from "../../../parts/scale";

const reading = (slot: number, power?: number) =>
  message(ReadingSchema, {
    slot,
    bookedAt: slot,
    kind: "scheduled",
    missed: power === undefined ? "no-answer" : "",
    values: power === undefined ? [] : [{ quantity: "power", value: power * 1_000_000 }],
  });

test("a gap goes from the first missed slot to the next reading", () => {
  const found = gaps([reading(1, 3), reading(2), reading(3), reading(4, 3), reading(5)], 9);
  expect(found).toEqual([
    { from: 2, to: 4, slots: 2, reason: "no-answer" },
    { from: 5, to: 9, slots: 1, reason: "no-answer" },
  ]);
});

test("a line is broken by missed slots, and where nothing was due for long", () => {
  const found = points([reading(1, 3), reading(2), reading(3, 4), reading(4, 5), reading(20, 6)], ["power"]);
  expect(found.at).toEqual([1, 2, 3, 4, 5, 20]);
  expect(found.values.get("power")).toEqual([3, null, 4, 5, null, 6]);
});

test("a line stays whole where a meter was read less often", () => {
  const slots = [10, 20, 30, 40, 41, 42, 43, 44, 45, 46];
  expect(points(slots.map((slot) => reading(slot, 1)), ["power"]).at).toEqual(slots);
});

test.each([
  [[3.1, 2.4], true, [0, 2, 4]],
  [[0.147, 0.1], true, [0, 0.1, 0.2]],
  [[52, 26], false, [20, 40, 60]],
  [[0, 0], true, [0, 1, 2]],
])("three round grid lines hold all of %j", (values, fromZero, lines) => {
  scale(values, fromZero).forEach((line, index) => expect(line).toBeCloseTo(lines[index]!));
});
