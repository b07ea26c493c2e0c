import { expect, test } from "vitest";
import { cellsOf, EMPTY, merged, pastedAt } from "./rows";

test("the clipboard's cells may be empty or quoted, with any line ends", () => {
  expect(cellsOf('1\t72,5\t"Ada\r\n""A"" Lee"\r\n\r\n2\t\t"B" Lee\t\r\n')).toEqual([["1", "72,5", 'Ada "A" Lee'], [""], ["2", "", '"B" Lee', ""]]);
});

test("any cells that a spreadsheet copies come back as they were", () => {
  let seed = 93;
  const below = (limit: number) => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % limit;
  };
  const some = <T>(least: number, make: () => T) => Array.from({ length: least + below(4) }, make);
  const copied = (cell: string) => (/[\t\n"]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell);
  for (let round = 0; round < 500; round++) {
    const rows = some(1, () => some(1, () => some(0, () => 'a,;"\t\n热'[below(7)]).join("")));
    const text = rows.map((row) => `${row.map(copied).join("\t")}\r\n`).join("");
    expect(cellsOf(text)).toEqual(rows.map((row) => row.map((cell) => cell.replace(/\s+/g, " ").trim())));
  }
});

const STORED = { ...EMPTY, household: "1", name: "Ada", meter: "m1", isStored: true };

test("cells without headings go where they are pasted, and never renumber a stored flat", () => {
  expect(pastedAt([STORED], 0, ["area", "name"], [["70"], ["60", "Ben"]])).toEqual([
    { ...STORED, area: "70" },
    { ...EMPTY, area: "60", name: "Ben" },
  ]);
  expect(pastedAt([STORED], 0, ["household", "area"], [["2", "70"]])).toBeUndefined();
});

test("rows with headings find their flats in any order, and keep what they do not say", () => {
  const flat = (household: string, area: string) => ({ unit: "", household, area, meter: "" });
  expect(merged([STORED, EMPTY], [flat("2", "60"), flat("1", "70")])).toEqual([
    { ...STORED, area: "70" },
    { ...EMPTY, household: "2", area: "60" },
  ]);
});
