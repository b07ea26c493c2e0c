import { expect, test } from "vitest";
import { subjectsIn, withSubjects } from "./choice";

test("the address keeps meters and places in their order, each once, whatever their names", () => {
  const subjects = [{ place: "station=A&B,building=1" }, { meter: "热表 #1" }, { place: "" }];
  const query = withSubjects("?meter=old&days=7&step=hour", [...subjects, { place: "" }]);
  expect(subjectsIn(query)).toEqual(subjects);
  expect(query).toMatch(/&days=7$/);
});
