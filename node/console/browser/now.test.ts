// A dispatcher on the night shift: the network now, from Today down to a building.
import { expect, test } from "vitest";
import { TOWN } from "./demo";
import { click, fitsPhone, isLoaded, isUsable, reads, textOf, visits } from "./visitor";

const visitor = visits(undefined, undefined, TOWN);

test("Today shows the network now, renews itself, and leads to the place where a valve was closed", async () => {
  const page = await visitor.logIn("/");
  await reads(page, ".now-values .of-power", "kW");
  await page.waitForSelector(".now-curves path.as-line");
  expect(await textOf(page, ".network-now")).not.toContain("closed valve");

  visitor.demo.hearth("command", "submit", "line-002-m001", "valve-close", "--yes", "--wait", "--reason", "unpaid");
  visitor.demo.hearth("command", "submit", "line-002-m001", "read-now", "--wait");
  await reads(page, ".now-tiles", "1 closed valve");
  await isLoaded(page);
  await isUsable(page);
  await fitsPhone(page);

  await click(page, "a.tile:has(.g-fill)");
  await reads(page, ".plant .now-tiles", "1 closed valve");
  await fitsPhone(page);
});
