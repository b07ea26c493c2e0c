import { expect, test } from "vitest";
import { pieces, withPages } from "./commandLine";

test("a command for which the console has a page leads there", () => {
  expect(pieces("if it was taken down, run `hearth radio forget LINE GATEWAY`").slice(0, 2)).toEqual([
    { text: "if it was taken down, use " },
    { text: "the Radio page", href: "/radio?tab=gateways" },
  ]);
});

test("any other command stays", () => {
  expect(withPages("run `hearth doctor`, or see `hearth line list --down`")).toBe("run `hearth doctor`, or see the Lines page");
});
