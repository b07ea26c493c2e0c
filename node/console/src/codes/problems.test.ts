import { expect, test } from "vitest";
import { capital } from "./problems";

test("a sentence begins with a capital, unless its first word has to be typed as it is", () => {
  expect(capital("the line M1 is silent")).toBe("The line M1 is silent");
  for (const text of ["tcp://127.0.0.1:1 refuses the connection", "heat_price is missing", "m1 has no line"]) {
    expect(capital(text)).toBe(text);
  }
});
