// One line and one meter, from the day they are added to the day they are removed, without a file.
import type { Page } from "puppeteer-core";
import { expect, test } from "vitest";
import { isUsable, shows, textOf, visits } from "./visitor";

const visitor = visits();

/** Opens a dialog by its button, fills it and sends it. */
async function send(page: Page, button: string, fields: Record<string, string>): Promise<void> {
  await page.locator(`button:not([inert] *)::-p-text(${button})`).click();
  await fill(page, fields);
}

async function fill(page: Page, fields: Record<string, string>): Promise<void> {
  for (const [name, value] of Object.entries(fields)) await page.locator(`dialog [name=${name}]`).fill(value);
  await page.locator("dialog .row.end button:last-child").click();
}

const closed = (page: Page) => page.waitForSelector("dialog", { hidden: true });

test("a line and a meter are added, changed, exchanged and removed, and the meter's page names its household", async () => {
  const page = await visitor.logIn("/lines");
  await page.setViewport({ width: 1280, height: 1000 });
  await send(page, "Add line…", { name: "cellar", endpoint: "dialin://CELLAR", station: "Mill", building: "7" });
  await page.waitForFunction(() => location.pathname === "/lines/cellar");
  await shows(page, "dialin://CELLAR");

  await send(page, "Add meter…", { name: visitor.demo.meters()[0]!, address: "17", household: "401" });
  await shows(page, "is taken");
  await isUsable(page);
  await fill(page, { name: "flat-401", address: "999" });
  await shows(page, "999");
  await fill(page, { address: "17" });
  await page.waitForFunction(() => location.pathname === "/meters/flat-401");

  visitor.demo.hearth(
    "billing",
    "import",
    "households",
    visitor.demo.file("homes.csv", "station,building,household,account,name\nMill,7,402,A-17,Wang Fang\n"),
  );
  await send(page, "Edit…", { household: "402" });
  await shows(page, "Wang Fang · account A-17");

  await send(page, "Exchange…", { address: "18", value: "3250", firstValue: "10", serial: "70012345", reason: "order 4711" });
  await shows(page, "The exchange is recorded");
  await shows(page, "mbus 18");
  expect(visitor.demo.hearth("billing", "edits")).toContain("order 4711");

  await closed(page);
  await page.locator("button::-p-text(Remove…)").click();
  expect(await textOf(page, "dialog")).toContain("Mill · Building 7 · Flat 402HouseholdWang Fang");
  await fill(page, {});
  await shows(page, "This meter was removed");

  await page.goto(`${visitor.demo.address}/lines/cellar`);
  await send(page, "Remove…", {});
  await page.waitForFunction(() => location.pathname === "/lines");
  expect(visitor.demo.hearth("line", "list")).not.toContain("cellar");
});
