import { expect, test } from "vitest";
import { csvText } from "./csvFile";

test("cells with commas, quotes and line ends stay one cell", () => {
  expect(csvText([["meter", 1.5], ['a,"b"', "c\nd"]])).toBe('meter,1.5\r\n"a,""b""","c\nd"\r\n');
});

test("text is never a formula, and numbers stay numbers", () => {
  const cells = ["=1+1", "+a", "-a", "@a", "'=1", -7, "-7.5", "-", "a=b", "'t"];
  expect(csvText([cells])).toBe("'=1+1,'+a,'-a,'@a,''=1,-7,-7.5,-,a=b,'t\r\n");
});
