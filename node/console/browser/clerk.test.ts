// A billing clerk's month and a tenant's call: for one building at a desk, for another on a phone. The tests are steps of one story.
import type { Page } from "puppeteer-core";
import { beforeAll, describe, expect, test } from "vitest";
import { answer, click, downloaded, fill, isLoaded, isUsable, press, reads, send, visits } from "./visitor";

const visitor = visits();

const DAY = 86_400_000;
const NOVEMBER = Date.parse("2024-11-01T00:00Z");
const FLATS = ["1-101", "1-102", "1-201"];
/** kWh a day in October and in November: each flat takes a tenth more, but the third one 40 %. */
const USE = [
  [10, 11],
  [20, 22],
  [30, 42],
  [40, 44],
] as const;
const HOUSES = [
  { width: 1440, building: "Alder House", line: "line-001", code: "A" },
  { width: 390, building: "Birch Court", line: "line-002", code: "B" },
];

beforeAll(() => {
  const { demo } = visitor;
  const readings = ["meter,time,energy [kWh]"];
  const homes = ["region,station,community,building,unit,household,account,name,area"];
  for (const { building, line, code } of HOUSES) {
    for (const [index, [october, november]] of USE.entries()) {
      const meter = `${line}-m00${index + 1}`;
      for (let day = -33; day <= 32; day++)
        readings.push(`${meter},${new Date(NOVEMBER + day * DAY).toISOString()},${5_000 + day * (day < 0 ? october : november)}`);
      // The clerk enters the last flat.
      if (FLATS[index]) homes.push(`north,Harbour,Quay Road,${building},1,${FLATS[index]},${code}-700${index + 1},Tenant ${code}${index + 1},60`);
    }
  }
  for (const [kind, rows] of Object.entries({ readings, households: homes }))
    demo.hearth("billing", "import", kind, demo.file("file.csv", rows.join("\n")), "--reason", "previous system");
  demo.addUser("clara", "clerk");
});

async function logIn(path: string, width: number): Promise<Page> {
  const page = await visitor.logIn(path, "clara");
  await page.setViewport({ width, height: 800 });
  return page;
}

async function looksRight(page: Page): Promise<void> {
  await isLoaded(page);
  expect(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth)).toBe(true);
  await isUsable(page);
}

async function draft(page: Page, building: string, days: { first: string; last: string }): Promise<void> {
  await press(page, "Draft a run…");
  await fill(page, "dialog", { at: building });
  await press(page, building, ".place-search");
  await answer(page, days);
}

describe.each(HOUSES)("at $width px", ({ width, building, line, code }) => {
  test("a clerk enters a household, picks the homes of a tariff, and removes a mistyped household", async () => {
    const page = await logIn("/billing?tab=households", width);
    await press(page, "Set a household…");
    await fill(page, "dialog", { at: `${building} 202` });
    await press(page, "Flat 1-202", ".place-search");
    await reads(page, ".place-picked", "1 meter");
    await press(page, "Cancel", "dialog");
    await press(page, "Show", ".billing-hint");
    await fill(page, "main", { q: building });
    await page.waitForFunction(() => document.querySelectorAll("tbody tr").length === 1);
    await reads(page, "tbody", `${building} · Entrance 1 · Flat 1-202not entered`);
    await press(page, "Enter…");
    await answer(page, { account: `${code}-7004`, name: "Li Wei", area: "110" });
    await reads(page, "main", "Nothing was found.");

    await press(page, "Tariffs and costs", ".pages");
    await press(page, "Add a tariff…");
    await fill(page, "dialog", { name: code, currency: "euro", from: "2024-01-01", heatPrice: "0.10", "at-region": "north", "at-building": building });
    await reads(page, ".place-picked", `${building} · 4 meters`);
    expect(await (await page.$("dialog .btn.main"))?.isIntersectingViewport({ threshold: 0.99 })).toBe(true);
    await send(page);
    await reads(page, "label:has([name=currency]) [role=alert]", "is not understood");
    await looksRight(page);
    await answer(page, { currency: "EUR" });
    await reads(page, "tbody", `${building}selects 4 homes`);

    await press(page, "Residents", ".pages");
    await press(page, "Set a household…");
    await fill(page, "dialog", { at: building });
    await press(page, building, ".place-search");
    await click(page, "dialog summary");
    await fill(page, "dialog", { household: "5004", account: "Typo" });
    await reads(page, ".place-picked", "no meter is there");
    await looksRight(page);
    await answer(page);
    await reads(page, ".billing-hint", "1 household has no meter.");
    await press(page, "no meter", ".billing-filters");
    await reads(page, "tbody", "5004Typo");
    await press(page, "Remove…", 'tr:has(a[href$="5004"])');
    await answer(page);
    await reads(page, "main", "Nothing was found.");
  });

  test("she drafts a month, finds what changed most, is asked about a far-off amount, and issues it", async () => {
    const page = await logIn("/billing", width);
    await draft(page, building, { first: "2024-10-01", last: "2024-10-31" });
    await reads(page, ".billing-overview", "No run was issued for an earlier period");
    await press(page, "Issue…");
    await answer(page);
    await press(page, "Billing", ".crumbs");
    await draft(page, building, { first: "2024-11-01", last: "2024-11-30" });
    await reads(page, ".billing-equation", "Metered3,570kWh=Billed3,570kWh+Losses0kWh+Vacant0kWh+Not billed0kWh");
    await reads(page, ".billing-overview", "the usual change of the use per day is +10 %");
    await reads(page, "tbody tr:first-child", `${code}-7003Tenant ${code}31,260kWh21.0kWh/m²930+40 %126.00EUR`);
    await looksRight(page);

    await press(page, "All in this order");
    for (const first of ["7004", "7001"]) {
      await press(page, "Amount", "thead");
      await reads(page, "tbody tr:first-child", `${code}-${first}`);
    }
    await reads(page, "th[aria-sort=ascending]", "Amount");
    await press(page, "1-201", "tbody");
    await press(page, "Give an amount…");
    await send(page, { amount: "1.250", reason: "agreed with the tenant" });
    await reads(page, "dialog [role=alert]", "is far from the calculated 1,260 kWh");
    await reads(page, ".consent", "1.25 kWh is right");
    await looksRight(page);
    // The question is about that amount only.
    await fill(page, "dialog", { amount: "1,250" });
    await reads(page, ".billing-read", "To be billed: 1250 kWh");
    expect(await page.$(".consent")).toBeNull();
    await send(page, { amount: "12" });
    await click(page, "[name=consent]");
    await answer(page);
    await reads(page, ".billing-row", "12kWhchecked");
    await press(page, "Give an amount…");
    await answer(page, { amount: "1,250", reason: "agreed with the tenant" });
    await reads(page, ".billing-row", "1,250kWhchecked");

    await press(page, "Run", ".crumbs");
    await press(page, "Issue…");
    await answer(page);
    await reads(page, ".billing-state", "Issued by clara");
    await press(page, "Download…");
    expect(await downloaded(page, "Statements", "dialog")).toMatch(new RegExp(`${code}-7003.*,125\\.00`));
  });

  test("a tenant calls: from the account's number to the statement, its PDF and its explanation", async () => {
    const page = await logIn("/billing", width);
    await click(page, ".top .find");
    await page.locator(".search input").fill(`${code}-7003`);
    await press(page, `Account ${code}-7003`, ".hits");
    await reads(page, ".home-statements", "1 Nov 2024 to 30 Nov 2024");
    await press(page, `${code}-7003`, ".resident");
    await reads(page, "tbody tr:first-child", "1 Nov 2024 to 30 Nov 2024");
    await reads(page, "tbody tr:first-child", "Left to pay125.00EUR");
    await reads(page, ".billing-meters", `${line}-m003`);
    await looksRight(page);
    expect(await downloaded(page, "PDF", "tbody tr:first-child")).toMatch(/^%PDF/);
    await press(page, "Explanation", "tbody tr:first-child");
    await reads(page, ".billing-statement", "1,250 kWh × 0.10");
    await looksRight(page);
    await press(page, `${code}-7003`, ".billing-statement");
    await press(page, "Move in…");
    await reads(page, "dialog", `Moves outTenant ${code}3 · account ${code}-7003`);
  });
});

test("the cluster sorts by every heading of billing", async () => {
  const page = await logIn("/billing?tab=advances", 1440);
  await press(page, "Add an advance…");
  await answer(page, { account: "A-7001", day: "2024-12-01", amount: "30", currency: "EUR" });
  await press(page, "Tariffs and costs", ".pages");
  await press(page, "Add a cost…");
  await fill(page, "dialog", { at: "Alder" });
  await press(page, "Alder House", ".place-search");
  await answer(page, { name: "Gas", from: "2025-01-01", last: "2025-01-31", amount: "90", currency: "EUR" });
  const lists = ["households", "accounts", "costs", "advances", "mail&mailing=2"].map((tab) => `?tab=${tab}`);
  for (const list of [...lists, ...["statements", "rows", "balance"].map((show) => `/2?show=${show}`)]) {
    await page.goto(`${visitor.demo.address}/billing${list}`);
    // The tariffs below the costs come whole, and are sorted by the page.
    const headings = ".sort:not([inert] *, .billing-second *)";
    await page.waitForSelector(headings);
    for (const heading of await page.$$(headings)) {
      const asked = page.waitForResponse((response) => /\/List/.test(response.url()) && response.request().method() === "POST");
      await heading.evaluate((button) => (button as HTMLElement).click());
      expect((await asked).headers()["grpc-message"], page.url()).toBeUndefined();
    }
  }
});

test("a clerk enters a reading card and assigns a meter for past days, and cannot close a valve", async () => {
  const page = await logIn("/billing?tab=edits", 1440);
  await press(page, "Enter a reading…");
  await answer(page, { meter: "line-001-m001", time: "2024-12-04 09:00", value: "5,367", reason: "card" });
  await reads(page, "tbody tr:first-child", "5,367");
  await press(page, "Assign a meter…");
  await fill(page, "dialog", { at: "Alder 102" });
  await press(page, "Flat 1-102", ".place-search");
  await answer(page, { meter: "line-001-m001", from: "2024-12-01", last: "2024-12-02", reason: "swapped" });
  await reads(page, "tbody tr:first-child", "household=1-102");

  const { readings } = JSON.parse(visitor.demo.hearth("reading", "list", "-o", "json")) as { readings: { meter: string; valve: string }[] };
  await page.goto(`${visitor.demo.address}/meters/${readings.find(({ valve }) => valve === "open")?.meter}`);
  await page.waitForSelector('button[aria-disabled=true][title^="Needs the role"]::-p-text(Close valve)');
});

test("an issued run says that it is out of date, and the next one carries that once its new price is confirmed", async () => {
  visitor.demo.hearth("reading", "correct", "line-002-m001", "5335", "--time", "2024-12-01T00:00Z", "--reason", "photo");
  const page = await logIn("/", 1440);
  await reads(page, ".to-do", "is out of date: 1 statement · 0.50 EUR too little");
  await press(page, "is out of date");
  await reads(page, ".billing-note", "The next run carries that");
  await looksRight(page);
  await press(page, "Billing", ".crumbs");
  await reads(page, "tbody", "Out of date: 1 statement");

  await press(page, "Residents", ".pages");
  await press(page, "Devices", ".billing-tabs");
  await press(page, "Change…", 'tr:has(a[href$="line-002-m001"])');
  await send(page, { due_date: "31.12.", reason: "as its label says" });
  await reads(page, "dialog [role=alert]", "31.12.");
  await answer(page, { due_date: "12-31", room: "hall" });
  await reads(page, 'tr:has(a[href$="line-002-m001"])', "hall");
  await looksRight(page);

  await press(page, "Tariffs and costs", ".pages");
  await press(page, "New prices…", "tbody tr:nth-child(2)");
  await answer(page, { from: "2024-12-01", heatPrice: "10" });
  await press(page, "Runs", ".pages");
  await draft(page, "Birch Court", { first: "2024-12-01", last: "2024-12-02" });
  await reads(page, ".billing-doubts", "Tariff B charges 10 EUR per kWh, after 0.1. 4 statements");
  await reads(page, ".billing-to-do", "1 statement carries a difference");
  await looksRight(page);
  await press(page, "Confirm…");
  await answer(page, { reason: "a new contract" });
  await reads(page, ".billing-doubts", "confirmed by clara: a new contract");
  await press(page, "Issue…");
  await answer(page);
  await reads(page, ".billing-state", "Issued by clara");
  await press(page, "Statements", ".billing-tabs");
  await press(page, "1-101", "tbody");
  await reads(page, ".billing-statement", "Heat, difference to an earlier statement");
  await looksRight(page);
});

describe("two users", () => {
  const ALDER = "region=north,station=Harbour,community=Quay Road,building=Alder House";
  const TABLE = `/billing?${new URLSearchParams({ tab: "households", edit: "flats", place: ALDER })}`;
  const row = (number: number) => `.flats-table tbody:nth-of-type(${number})`;
  const cells = (page: Page, name: string) =>
    page.$$eval(`.flats-table [name=${name}]`, (fields) => fields.slice(0, 3).map((field) => (field as HTMLInputElement).value));

  test("a form is refused after a colleague's save, and has her values when it is opened again", async () => {
    const pages = [await visitor.logIn("/billing?tab=tariffs"), await logIn("/billing?tab=tariffs", 1440)] as const;
    const change = async (page: Page) => {
      // The costs below the tariffs may be loaded first.
      await reads(page, "tbody", "New prices…");
      await press(page, "Change…", "tbody tr:last-child");
    };
    for (const page of pages) await change(page);
    await answer(pages[0], { fixed: "3" });
    await send(pages[1], { heatPrice: "0.2" });
    await reads(pages[1], "dialog [role=alert]", "was changed or removed after you opened it");
    // What was typed outlasts a click beside the dialog.
    await pages[1].mouse.click(2, 2);
    await press(pages[1], "Cancel", "dialog");
    await reads(pages[1], "tbody tr:last-child", "3.00");
    await change(pages[1]);
    expect(await (await pages[1].waitForSelector("dialog [name=fixed]"))?.evaluate((field) => (field as HTMLInputElement).value)).toBe("3");
    await answer(pages[1], { heatPrice: "0.2" });
  });

  test("a building's table keeps the changes of both, and is not left unsaved without a question", async () => {
    const admin = await visitor.logIn(TABLE);
    const clerk = await logIn(TABLE, 1440);
    await fill(clerk, row(2), { area: "62" });
    await fill(clerk, row(3), { area: "64" });
    await fill(admin, row(1), { area: "61" });
    await fill(admin, row(3), { area: "63" });
    await press(admin, "Save the building");
    await reads(admin, "main", "is saved");

    const questions: string[] = [];
    clerk.on("dialog", (dialog) => {
      questions.push(dialog.message());
      void dialog.dismiss();
    });
    await press(clerk, "Tariffs and costs", ".pages");
    expect(questions).toEqual([expect.stringContaining("is not saved")]);
    await press(clerk, "Save the building");
    await reads(clerk, ".flats-foot", 'Flat 1-201, Area, m²: they have entered "63"');
    expect(await cells(clerk, "area")).toEqual(["61", "62", "64"]);
    await isUsable(clerk);
    await press(clerk, "Save the building");
    await reads(clerk, "main", "is saved");
    await admin.reload();
    await expect.poll(() => cells(admin, "area")).toEqual(["61", "62", "64"]);
  });

  test("a flat's number is corrected in the table, and a renamed building keeps its residents", async () => {
    const page = await visitor.logIn(TABLE);
    await fill(page, row(1), { area: "65" });
    await click(page, `${row(1)} .renumber`);
    await send(page, { household: "1-102" });
    await reads(page, "dialog [role=alert]", "two places cannot be merged");
    await send(page, { household: "1-100" });
    await reads(page, "dialog [role=status]", "1 meter and 1 household would be at");
    await answer(page);
    await expect.poll(() => cells(page, "household")).toEqual(["1-100", "1-102", "1-201"]);
    expect(await cells(page, "area")).toEqual(["65", "62", "64"]);
    await press(page, "Save the building");
    await press(page, "Show the building");

    await click(page, "summary::-p-text(Tools)");
    await press(page, "Change labels…");
    await send(page, { label: "building", value: "Ash House" });
    await reads(page, "dialog [role=alert]", "leave its households behind");
    await press(page, "Cancel", "dialog");
    await press(page, "Rename…");
    await send(page, { building: "Ash House" });
    await reads(page, "dialog [role=status]", "These follow it: tariff A");
    await isUsable(page);
    await answer(page);
    await reads(page, "h1", "Ash House");
    await press(page, "Edit flats");
    await expect.poll(() => cells(page, "name")).toEqual(["Tenant A1", "Tenant A2", "Tenant A3"]);
  });
});
