import { expect, test } from "vitest";
import { rebased } from "./rebase";
import { EMPTY, type Row } from "./rows";

const flat = (household: string, name: string, area = "50"): Row => ({ ...EMPTY, household, name, area, isStored: true });
const shown = (rows: Row[]) => rows.map(({ household, name, area }) => `${household} ${name} ${area}`);
const SEEN = [flat("2", "Ada"), flat("4", "Bo")];

test("the changes of both stay, wherever the rows are now", () => {
  const typed = [flat("2", "Ada"), flat("4", "", "55"), { ...EMPTY, household: "5", name: "Cy" }, EMPTY];
  const { rows, conflicts } = rebased(SEEN, typed, [flat("1", "Di"), flat("2", "Ada Lee", "52"), flat("4", "Bo")]);
  expect(shown(rows)).toEqual(["1 Di 50", "2 Ada Lee 52", "4  55", "5 Cy "]);
  expect(conflicts).toEqual([]);
});

test("a cell that both have changed is named, also in a flat that both have added", () => {
  const typed = [flat("2", "Ada", "60"), flat("4", "Bo"), { ...EMPTY, household: "5", name: "Cy" }];
  const { rows, conflicts } = rebased(SEEN, typed, [flat("2", "Ada", "52"), flat("4", "Bo"), flat("5", "Ed")]);
  expect(shown(rows)).toEqual(["2 Ada 60", "4 Bo 50", "5 Cy 50"]);
  expect(conflicts).toEqual([
    { flat: "2", column: "area", theirs: "52" },
    { flat: "5", column: "name", theirs: "Ed" },
  ]);
});
