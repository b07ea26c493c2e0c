import { expect, test } from "vitest";
import { labelForm, labelsOf } from "./labelForm";

test("labels come out of a form as they went in", () => {
  const labels = { station: "North", household: "401", riser: "east side", order: "a=b" };
  expect(labelsOf(labelForm(labels))).toEqual(labels);
});

test("an emptied field removes its label, and a label without a value is refused", () => {
  expect(labelsOf({ ...labelForm({ building: "3" }), building: " ", labels: "a = 1；b=2;" })).toEqual({ a: "1", b: "2" });
  expect(() => labelsOf({ ...labelForm({}), labels: "riser" })).toThrow('"riser" is no label');
});
