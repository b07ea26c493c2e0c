// One line and one meter, from the day they are added to the day they are removed, without a file.
import type { Page } from "puppeteer-core";
import { expect, test } from "vitest";
import { click, isUsable, press, reads, send, shows, textOf, visits } from "./visitor";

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
  await shows(page, "exists already");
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

  await fill(page, "Exchange…", { address: "18", value: "3250", firstValue: "10", serial: "70012345", calibration: "2031-12-31", reason: "order 4711" });
  await shows(page, "The exchange is recorded");
  await reads(page, "aside", "mbus 18");
  await reads(page, "aside", "Calibration valid until31 Dec 2031");
  await reads(page, ".exchanges", "exchanged for 70012345The old device ended at 3,250");
  expect(visitor.demo.hearth("billing", "edits")).toContain("order 4711");
  await fill(page, "Withdraw…", { reason: "wrong meter" });
  await reads(page, ".exchanges", "Withdrawn");
  await expect.poll(() => textOf(page, ".exchanges"), { timeout: 20_000 }).not.toContain("The old device ended");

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

test("a meter without a place has a row and a task, until it is given one in the list of all meters", async () => {
  visitor.demo.importLines("name,endpoint\nspare,dialin://SPARE\n");
  visitor.demo.hearth("meter", "import", visitor.demo.file("spare.csv", "name,line,dialect,address\nloose-1,spare,mbus,1\nloose-2,spare,mbus,2\n"));
  const page = await visitor.logIn("/plant");
  await page.setViewport({ width: 1280, height: 800 });
  await reads(page, ".tree", "No place yet");
  await reads(page, ".inner-places tr:last-child", "No place yet12");
  await press(page, "Today", ".tabs");
  await press(page, "2 meters have no place yet");
  await reads(page, ".all-meters", "loose-2");
  expect(await page.$$(".all-meters tbody tr")).toHaveLength(2);
  await isUsable(page);
  await fill(page, "Give it a place…", { building: "8" });
  await expect.poll(() => page.$$(".all-meters tbody tr")).toHaveLength(1);

  // Its building is in no region, and the other buildings are.
  await press(page, "Heat", ".tabs");
  await press(page, "No region", ".tree");
  await reads(page, ".all-meters", "loose-1Building 8");
  await press(page, "All", ".meter-filters");
  await page.type("[name=q]", "m003");
  await expect
    .poll(() => page.$$eval(".all-meters .med", (names) => names.map((name) => name.textContent)), { timeout: 20_000 })
    .toEqual([1, 2, 3].map((line) => `line-00${line}-m003`));
});

test("a meter is told another address, after one that no meter can have, and is read there", async () => {
  const page = await visitor.logIn(`/meters/${MBUS}`);
  await click(page, ".tools summary");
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
