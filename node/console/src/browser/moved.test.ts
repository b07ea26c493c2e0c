import { expect, test } from "vitest";
import { movedTo } from "./moved";

test("an address under Heat leads to the page of its place or meter, and keeps its period", () => {
  expect(movedTo("/heat", "")).toBe("/plant?show=heat");
  expect(movedTo("/heat", "?place=building%3D12&days=7")).toBe("/plant?show=heat&place=building%3D12&days=7");
  expect(movedTo("/heat", "?meter=a%2Fb&days=7")).toBe("/meters/a%2Fb?show=heat&days=7");
  expect(movedTo("/plant", "?place=building%3D12")).toBeUndefined();
});
