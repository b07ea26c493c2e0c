// A month's bills, from the history of a previous system to a correction. The tests are steps of one story.
import type { ElementHandle, Page } from "puppeteer-core";
import { expect, test } from "vitest";
import { answer, click, downloaded, fill, isLoaded, isUsable, press, reads, send, visits, WORKBOOK } from "./visitor";

const visitor = visits();

const DAY = 86_400_000;
const NOVEMBER = Date.parse("2024-11-01T00:00Z");

/** The registers at the midnight that begins a day of November; day 0 is the 1st. They count 10, 20, 30 and 40 kWh a day. */
const REGISTERS: Readonly<Record<string, (day: number) => number>> = {
  // One spike.
  "line-001-m001": (day) => (day === 9 ? 99_999_999 : 1_000 + 10 * day),
  // A lasting jump.
  "line-001-m002": (day) => 2_000 + 20 * day + (day > 19 ? 500_000 : 0),
  // Exchanged at noon of the 15th, at 3,435 kWh, for a device that showed 700,000.
  "line-001-m003": (day) => (day > 14 ? 699_565 : 3_000) + 30 * day,
  "line-001-m004": (day) => 4_000 + 40 * day,
};

function history(): string {
  const days = Array.from({ length: 55 }, (_, index) => index - 15);
  const rows = Object.entries(REGISTERS).flatMap(([meter, register]) =>
    days.map((day) => `${meter},${new Date(NOVEMBER + day * DAY).toISOString()},${register(day)}`),
  );
  return ["meter,time,energy [kWh]", ...rows].join("\n");
}

const HOUSEHOLDS = ["1-101", "1-102", "1-201", "1-202"].map((flat) => `north,Harbour,Quay Road,Alder House,1,${flat},A${flat},80`);

async function upload(page: Page, name: string, text: string): Promise<void> {
  const input = (await page.waitForSelector("input[type=file]")) as ElementHandle<HTMLInputElement>;
  await input.uploadFile(visitor.demo.file(name, text));
}

test("a history, households and a tariff are entered; a file with an error stores nothing", async () => {
  const page = await visitor.logIn("/billing?tab=import");
  await upload(page, "wrong.csv", `${history()}\nline-001-m004,2024-12-20T00:00:00Z,many`);
  await reads(page, "main", "wrong.csv has 1 error. Nothing was stored.");
  await reads(page, ".note.miss", "row 222");
  await upload(page, "history.csv", history());
  await reads(page, "main", "220 rows, 220 readings to store");
  await press(page, "Import…");
  await answer(page, { reason: "previous system" });
  await reads(page, "main", "220 readings stored");

  await page.select("[name=kind]", "households");
  await upload(page, "households.csv", ["region,station,community,building,unit,household,account,area", ...HOUSEHOLDS].join("\n"));
  await reads(page, "main", "4 households to store");
  await press(page, "Import…");
  await answer(page);
  await press(page, "Residents", ".pages");
  await press(page, "Move in…", "tbody tr:first-child");
  await answer(page, { day: "2024-11-16", account: "B1-101", name: "Li Wei" });
  await reads(page, "tbody", "until 15 Nov 2024");

  await press(page, "Tariffs and costs", ".pages");
  await press(page, "Add a tariff…");
  await send(page, { name: "Standard", currency: "EUR", from: "2024-01-01", last: "30 Nov 2024", heatPrice: "0,1,0" });
  await reads(page, "dialog [role=alert]", '"0,1,0" is not clear as a number: write it like 1,234.56');
  await answer(page, { heatPrice: "0,10" });
  await reads(page, "tbody", "1 Jan 2024 to 30 Nov 2024");
  await reads(page, "tbody", "0.10 EUR");
});

test("an operator drafts a run and settles its held rows, and may not issue it", async () => {
  visitor.demo.addUser("clerk", "operator");
  const page = await visitor.logIn("/billing", "clerk");
  await page.setViewport({ width: 1280, height: 900 });
  await press(page, "Draft a run…");
  await answer(page, { first: "2024-11-01", last: "2024-11-30", selector: "building=Alder House" });
  await reads(page, ".billing-tabs", "Review (2)");
  await reads(page, ".billing-to-do", "2 rows are held.");
  await press(page, "Start the review");
  await reads(page, ".billing-row.held", "The register jumped");
  await page.waitForSelector(".billing-curve .curve-break");
  await page.waitForSelector('main button[aria-disabled=true][title="Needs the role clerk or engineer"]');
  await isUsable(page);
  const engineer = await visitor.logIn("/billing");
  await press(engineer, "Run 1");
  await engineer.waitForSelector('main button[aria-disabled=true][title^="Left to do first. Held rows: 2"]');

  await press(page, "line-001-m003", ".side");
  await reads(page, ".billing-meter h2", "line-001-m003");
  await press(page, "Record an exchange…");
  await answer(page, { time: "2024-11-15T12:00", value: "3435", firstValue: "700,000", reason: "work order 17" });
  await reads(page, ".billing-tabs", "Review (1)");
  await reads(page, ".billing-meter h2", "line-001-m002");
  await press(page, "Give an amount…");
  await answer(page, { amount: "0.7", unit: "MWh", reason: "agreed with the tenant" });
  await reads(page, "main", "No row is held for review.");
  await reads(page, ".billing-totals", "310.00 EUR");
  await reads(page, ".billing-totals", "3,100 kWh");
});

test("the reviewed run is issued, and a corrected reading gives a correction with the difference", async () => {
  const page = await visitor.logIn("/billing");
  await press(page, "Run 1");
  await press(page, "Issue…");
  await answer(page);
  await reads(page, ".billing-state", "Issued by dispatcher");
  await press(page, "Download…");
  expect(await downloaded(page, "Statements", "dialog")).toMatch(/B1-101.*,15\.00/);
  expect(await downloaded(page, "XLSX", "dialog")).toMatch(WORKBOOK);
  await press(page, "Close", "dialog");

  await press(page, "Statements", ".billing-tabs");
  await page.locator(".list-find").fill("A1-202");
  await page.waitForFunction(() => document.querySelectorAll("tbody tr").length === 1);
  await click(page, "tbody .billing-last");
  await reads(page, ".billing-statement", "1,200 kWh × 0.10");
  await click(page, "::-p-xpath(//tr[td='1\u00a0Dec\u00a02024 00:00']//button[.='Correct…'])");
  await answer(page, { value: "5230", reason: "photo of the customer" });
  await reads(page, ".billing-note", "The issued run stays as it is.");
  await page.waitForSelector(".billing-curve figcaption .curve-replaced");
  await reads(page, ".billing-statement", "Total120.00");
  await page.setViewport({ width: 390, height: 800 });
  await isLoaded(page);
  await isUsable(page);
  await page.waitForFunction(() => document.documentElement.scrollWidth <= innerWidth);
  await page.setViewport({ width: 1280, height: 900 });

  await press(page, "Run 1", ".crumbs");
  await press(page, "Draft a correction…");
  await answer(page);
  await reads(page, ".billing-tabs", "Differences (1)");
  await reads(page, "tbody", "+3.00+30 kWh");
  await press(page, "Issue…");
  await answer(page);
  await press(page, "corrects run 1");
  await reads(page, ".billing-state", "corrected by run 2");
  await reads(page, ".billing-totals", "310.00 EUR");
});

test("a draft leaves out the days that are billed, and leads to their run", async () => {
  visitor.demo.hearth("billing", "draft", "--month", "2024-11");
  const page = await visitor.logIn("/billing");
  await press(page, "Run 3");
  await reads(page, ".billing-to-do", "Days that another run has billed are left out");
  await press(page, "That run");
  await press(page, "corrects run 1");
});

test("a report has the cluster's sums in the chosen unit, also in its file", async () => {
  const page = await visitor.logIn("/reports?from=2024-11-01&to=2024-11-30&for=building%3DAlder+House&unit=MWh&by=account");
  await reads(page, ".lead", "3.13 MWh used");
  expect(await downloaded(page, "Download CSV", "main")).toContain("B1-101,1,0.15,");
  expect(await downloaded(page, "Download XLSX", "main")).toMatch(WORKBOOK);
  await press(page, "Each meter");
  await reads(page, "tbody", "1 false reading ignored");
  await isUsable(page);
  await press(page, "line-001-m001");
  await reads(page, ".billing-readings", "99,999.999MWhignored as false");
});

test("a building's costs are entered and shared, and a failed meter gets the mean", async () => {
  const page = await visitor.logIn("/billing?tab=costs");
  await page.setViewport({ width: 1280, height: 900 });
  const building = { region: "north", station: "Harbour", community: "Quay Road", building: "Alder House" };
  const cost = { ...building, name: "<i>Gas", from: "2024-11-01", last: "2024-11-30", currency: "EUR" };
  await press(page, "Add a cost…");
  await send(page, { ...cost, amount: "1.000,00" });
  await reads(page, "dialog [role=alert]", '"1.000,00" is not clear as a number');
  await answer(page, { amount: "1,000.00" });
  await reads(page, "tbody", "<i>Gas");
  await press(page, "Add a cost…");
  await send(page, { ...cost, amount: "5" });
  await reads(page, "dialog [role=alert]", "exists already");
  await isUsable(page);
  await press(page, "Cancel", "dialog");

  await press(page, "Tariffs and costs", ".pages");
  await press(page, "Add a tariff…");
  await fill(page, "dialog", { name: "Shared", currency: "EUR", from: "2024-11-01", selector: "building=Alder House", allocation: "germany" });
  await answer(page, { heating_use_percent: "60", hotWater: "none" });
  await reads(page, "tbody", "Germany's rules");

  await press(page, "Runs", ".pages");
  await press(page, "Run 2");
  await press(page, "Draft a correction…");
  await answer(page);
  await reads(page, ".billing-totals", "1,000.00 EUR");
  await press(page, "Statements", ".billing-tabs");
  await page.locator(".list-find").fill("A1-202");
  await page.waitForFunction(() => document.querySelectorAll("tbody tr").length === 1);
  await click(page, "tbody .billing-last");
  await reads(page, ".billing-statement", "600.00 × 1,230 kWh ÷ 3,130 kWh");
  await reads(page, ".billing-statement", "1,000.00 × 60 %");
  await press(page, "It has failed…");
  await answer(page, { reason: "its sensor was loose" });
  await reads(page, ".billing-statement", "Total250.00");
  await isUsable(page);
  await page.setViewport({ width: 390, height: 800 });
  await isLoaded(page);
  await page.waitForFunction(() => document.documentElement.scrollWidth <= innerWidth);
});

test("the chart of a meter that has fallen silent goes on to its estimate", async () => {
  const page = await visitor.logIn("/billing");
  await page.setViewport({ width: 1280, height: 900 });
  await press(page, "Draft a run…");
  await answer(page, { first: "2024-12-01", last: "2024-12-31", selector: "name=line-001-m001" });
  await press(page, "Rows", ".billing-tabs");
  await click(page, "tbody a");
  await page.waitForSelector(".billing-curve figcaption .estimate");
});

test("a draft whose days another run has billed since says so before anybody tries to issue it", async () => {
  const period = ["--from", "2024-10-20", "--to", "2024-11-01", "--for", "building=Alder House"];
  const draft = (): number => JSON.parse(visitor.demo.hearth("billing", "draft", ...period, "-o", "json")).id;
  const issued = draft();
  const overtaken = draft();
  visitor.demo.hearth("billing", "issue", `${issued}`, "--yes");
  const page = await visitor.logIn("/billing");
  await press(page, `Run ${overtaken}`);
  await reads(page, ".billing-note", `is billed already for a part of this period, by run ${issued}`);
  await page.waitForSelector("button[aria-disabled]::-p-text(Issue…)");
});
