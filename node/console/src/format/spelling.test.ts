import { expect, test } from "vitest";
import { hasText } from "./spelling";

test("the spellings of a name find each other, and no other name", () => {
  const names = [
    ["O’Brien", "O'Brien", "OBRIEN", "O`Brien", "O´Brien", "OʼBrien"],
    ["Haus „Süd–Ost“", 'Haus "Sud-Ost"', "haus süd ost"],
  ];
  for (const same of names) for (const stored of same) expect(same.filter((typed) => !hasText(stored, typed))).toEqual([]);
  expect(hasText("O’Brien", "O'Bryan")).toBe(false);
});
