// One line and one meter, from the day they are added to the day they are removed, without a file.
import type { Page } from "puppeteer-core";
import { expect, test } from "vitest";
import { isUsable, press, reads, send, shows, textOf, visits } from "./visitor";

const visitor = visits();
const POLLED = "line-001-m001";
const MBUS = "line-001-m002";

async function fill(page: Page, button: string, fields?: Record<string, string>): Promise<void> {
  await page.waitForSelector("dialog", { hidden: true });
  await press(page, button);
  await send(page, fields);
}

test("a line and a meter are added, changed, exchanged and removed, and the meter's page names its household", async () => {
  const page = await visitor.logIn("/lines");
  await fill(page, "Add line…", { name: "cellar", endpoint: "dialin://CELLAR", station: "Mill", building: "7" });
  await page.waitForFunction(() => location.pathname === "/lines/cellar");
  await shows(page, "dialin://CELLAR");

  await fill(page, "Add meter…", { name: POLLED, address: "17", household: "401" });
  await shows(page, "is taken");
  await isUsable(page);
  await send(page, { name: "flat-401", address: "999" });
  await reads(page, "dialog [role=alert]", "999");
  await send(page, { address: "17" });
  await page.waitForFunction(() => location.pathname === "/meters/flat-401");

  visitor.demo.hearth(
    "billing",
    "import",
    "households",
    visitor.demo.file("homes.csv", "station,building,household,account,name\nMill,7,402,A-17,Wang Fang\n"),
  );
  await fill(page, "Edit…", { household: "402" });
  await reads(page, ".about", "Wang Fang · account A-17");

  await fill(page, "Exchange…", { address: "18", value: "3250", firstValue: "10", serial: "70012345", reason: "order 4711" });
  await shows(page, "The exchange is recorded");
  await reads(page, "aside", "mbus 18");
  expect(visitor.demo.hearth("billing", "edits")).toContain("order 4711");

  await page.waitForSelector("dialog", { hidden: true });
  await press(page, "Remove…");
  expect(await textOf(page, "dialog")).toContain("Mill · Building 7 · Flat 402HouseholdWang Fang");
  await send(page);
  await shows(page, "Not found");

  await page.goto(`${visitor.demo.address}/lines/cellar`);
  await fill(page, "Remove…");
  await page.waitForFunction(() => location.pathname === "/lines");
  expect(visitor.demo.hearth("line", "list")).not.toContain("cellar");
});

test("a meter is told another address, after one that no meter can have, and is read there", async () => {
  const page = await visitor.logIn(`/meters/${MBUS}`);
  await fill(page, "Set address…", { address: "999", reason: "order 4712" });
  await reads(page, "dialog [role=alert]", "999");
  await send(page, { address: "77" });
  await page.waitForSelector("dialog", { hidden: true });
  await expect.poll(() => visitor.demo.hearth("command", "list"), { timeout: 30_000 }).toMatch(/set-address=77.*verified/);
  await page.reload();
  await reads(page, "aside", "mbus 77");
});

test("a removed meter keeps a page with its last values", async () => {
  await expect.poll(() => visitor.demo.hearth("reading", "list", POLLED), { timeout: 30_000 }).toContain(POLLED);
  const page = await visitor.logIn(`/meters/${POLLED}`);
  await fill(page, "Remove…");
  await shows(page, "This meter was removed");
  expect(await textOf(page, ".vals")).toMatch(/Energy[\d,.]+kWh.*Volume/);
});
