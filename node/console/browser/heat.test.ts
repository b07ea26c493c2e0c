// A heating engineer in the demo's town: one building of eight meters, one of which is stuck.
import { beforeAll, expect, test } from "vitest";
import { TOWN } from "./demo";
import { click, downloaded, fill, fitsPhone, isUsable, press, reads, send, textOf, visits, WORKBOOK } from "./visitor";

const visitor = visits(undefined, undefined, TOWN);
const BUILDING = new URLSearchParams({ place: "region=north,station=Harbour,community=Quay Road,building=Alder House" });

beforeAll(() => visitor.demo.prints("the past is analysed"));

test("the first page leads to a finding, its evidence and the work list, and somebody takes it on", async () => {
  const page = await visitor.logIn("/");
  await press(page, "Stuck meter");
  await reads(page, ".check", "check the flow sensor");
  await reads(page, "aside", "account A-");
  await page.waitForSelector(".day-charts .marked");
  await isUsable(page);
  await press(page, "Acknowledge…");
  await send(page, { note: "Li drives there" });
  await reads(page, "aside", "with dispatcher");
  expect(visitor.demo.hearth("alarm", "list", "-o", "json")).toContain("Li drives there");
  await fitsPhone(page);

  await press(page, "Findings", ".crumbs");
  await reads(page, ".findings-kinds", "Stuck meter 1");
  await isUsable(page);
  await fitsPhone(page);
  await press(page, "Work list…");
  expect(await downloaded(page, "CSV", "dialog")).toMatch(/line-001-m00\d.*flow sensor/s);
  expect(await downloaded(page, "XLSX", "dialog")).toMatch(WORKBOOK);
});

test("a building's homes are coloured by a figure, and the plant's unit counts on every page", async () => {
  const page = await visitor.logIn(`/plant?show=heat&${BUILDING}&days=1`);
  await page.setViewport({ width: 1280, height: 800 });
  await reads(page, ".heat-remarks", "Main meters count");
  await reads(page, ".place-meters", "line-001-m001");
  await page.select("[name=colour]", "energy");
  await reads(page, ".ramp", "kWh");
  expect(await textOf(page)).not.toContain("Room temperature");
  expect(await page.$eval(".home:has(.g-late)", (home) => [home.className, Number(home.querySelector("b")?.textContent)])).toEqual(["home shade-0", 0]);

  await press(page, "7 days");
  await page.waitForSelector("circle.as-rings");
  await click(page, ".heat-settings summary");
  await press(page, "Unit: kWh…");
  await send(page, { unit: "GJ" });
  await reads(page, ".answer", "GJ");
  await isUsable(page);
  await fitsPhone(page);

  await press(page, "1 year");
  await reads(page, ".heat-months", "Energy per month");

  await page.goto(`${visitor.demo.address}/meters/line-001-m001?show=heat`);
  await reads(page, ".vals", "GJ");
  await reads(page, ".figures", "GJ");
});

test("a meter is compared with its neighbours, and the address keeps the choice", async () => {
  const page = await visitor.logIn("/meters/line-002-m001");
  await press(page, "Compare", ".act");
  await fill(page, "main", { add: "birch" });
  for (const meter of ["line-002-m002", "line-002-m003"]) await press(page, meter, ".offers");
  await fill(page, "main", { quantity: "supply_temp" });
  await press(page, "7 days");
  await page.reload();
  await reads(page, ".compare-options [aria-current]", "Hours");
  await reads(page, ".compare-totals tbody tr:nth-child(3)", "line-002-m003");
  await page.hover(".pointer");
  await reads(page, ".readout", "line-002-m002");
  await isUsable(page);
  await fitsPhone(page);

  await page.goto(`${visitor.demo.address}/compare?${BUILDING}&meter=mistyped&days=40&before=year`);
  await reads(page, "[role=alert]", "meter mistyped does not exist");
  await click(page, "[aria-label='Remove mistyped']");
  await reads(page, ".compare-totals", "There are no values of the year before.");
  // The town has 30 days of readings.
  expect(await downloaded(page, "Download CSV", "main")).toMatch(/Alder House \[\w+\],.*\r\n([^,]+,,\r\n)+([^,]+,[\d.]+,\r\n)+$/);
});

test("a user with an area sees only its heat and its findings", async () => {
  visitor.demo.addUser("caretaker", "viewer", "building=Birch Court");
  const page = await visitor.logIn("/findings", "caretaker");
  await reads(page, "main", "Nothing to fix");
  await page.goto(`${visitor.demo.address}/plant?show=heat&${BUILDING}`);
  await reads(page, ".heat-report", "No heat figures in this period.");
});
