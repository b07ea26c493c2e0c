import { expect, test } from "vitest";
import { inOrder, worst } from "./outcomes";

test("of many outcomes the one that needs a look is named last, and is the mark of all", () => {
  const states = { refused: 1, verified: 31, queued: 4, running: 4, expired: 0 };
  expect(inOrder(states)).toEqual([["verified", 31], ["running", 4], ["queued", 4], ["refused", 1]]);
  expect(worst(states)).toBe("refused");
});
