// An engineer's morning in a town with a stuck meter and a cold home, at a desk and on a phone.
import type { Page } from "puppeteer-core";
import { beforeAll, expect, test } from "vitest";
import { TOWN } from "./demo";
import { KEY, SERIAL } from "./radio";
import { answer, click, fill, isUsable, press, reads, send, textOf, visits } from "./visitor";

const visitor = visits(undefined, undefined, [...TOWN, "--radio-buildings", "1"]);

const DESK = { width: 1440, height: 900 };
const PHONE = { width: 390, height: 844 };

beforeAll(async () => {
  for (const role of ["engineer", "clerk", "viewer"]) visitor.demo.addUser(role, role);
  visitor.demo.addUser("harbour-clerk", "clerk", "station=Harbour");
  await visitor.demo.prints("the past is analysed");
});

async function begin(user: string, size: typeof DESK): Promise<Page> {
  const page = await visitor.logIn("/", user);
  await page.setViewport(size);
  await page.waitForSelector(".needs[aria-busy=false]");
  return page;
}

async function isFine(page: Page): Promise<void> {
  await page.waitForFunction(() => document.documentElement.scrollWidth <= innerWidth);
  await isUsable(page);
}

async function search(page: Page, text: string): Promise<void> {
  await click(page, "button.find");
  await page.locator(".search input").fill(text);
}

test("each role begins with its own work, and nobody with the cluster", async () => {
  const clerk = await begin("clerk", PHONE);
  expect(await textOf(clerk, ".to-do")).toMatch(/^\w+ \d{4} has not been drafted yetDraft$/);
  await isFine(clerk);
  const viewer = await begin("viewer", DESK);
  expect(await textOf(viewer, ".to-do")).toMatch(/2 findings that nobody has taken.*has not been drafted yet$/);
  expect(await viewer.$(".to-do .btn")).toBeNull();
  expect(await textOf(viewer)).not.toMatch(/voter|leader|spool|database/i);
});

test("a clerk's work follows a draft and a meter without its home", async () => {
  const today = new Date();
  const lastMonth = new Date(Date.UTC(today.getUTCFullYear(), today.getUTCMonth(), 0)).toISOString().slice(0, 7);
  visitor.demo.hearth("billing", "draft", "--month", lastMonth);
  visitor.demo.hearth("meter", "set", "line-002-m001", "household=9-901", "--yes");
  const clerk = await begin("clerk", PHONE);
  await reads(clerk, ".to-do", "Run 1, ");
  expect(await textOf(clerk, ".to-do")).not.toContain("not been drafted");
  await press(clerk, "1 home has a meter and no entry");
  await reads(clerk, "tbody", "9-901");
});

test("a radio meter without its key is missing in every headline, and goes on a round with a finding", async () => {
  const page = await begin("engineer", DESK);
  await reads(page, ".to-do", "1 meter was not read");
  await reads(page, ".day", "Meter radio-m001 has no key");
  await search(page, "hazel");
  await press(page, "Hazel Tower", ".hits");
  await reads(page, "section .answer", "1 of 16 meters was not read");
  await page.goto(`${visitor.demo.address}/meters?only=silent`);
  await reads(page, ".all-meters tbody", "Not read: has no key");
  await press(page, "Missing", ".pages");
  await reads(page, ".missing tbody", "radio-m001");

  await page.setViewport(PHONE);
  await press(page, "Plan a round");
  await click(page, ".of-meters label::-p-text(radio-m001)");
  await click(page, ".of-findings label::-p-text(Stuck meter)");
  await reads(page, ".round-next", "2 chosen");
  await isFine(page);
  await press(page, "Show the round");
  await page.reload();
  await reads(page, ".round .answer", "2 meters in 2 buildings");
  const [wired, radio] = await page.$$eval(".round section", (buildings) => buildings.map((building) => building.textContent));
  expect(wired).toMatch(/Quay Road · Alder House.*Flat.*Resident.*Serial number\d{8}Meter.*check the flow sensor/);
  expect(radio).toMatch(/Hazel Tower.*Serial number\d{8}Meterradio-m001.*ask the supplier for the key/);
  await isFine(page);
  await page.emulateMediaType("print");
  expect(await page.$$eval("nav, button", (controls) => controls.filter((control) => control.checkVisibility()).length)).toBe(0);
  await page.emulateMediaType("screen");
  expect(visitor.demo.hearth("finding", "round", "--meter", "radio-m001")).toContain("ask the supplier for the key");

  await press(page, "Stuck meter");
  await press(page, "Exchange the meter…", ".check");
  await reads(page, "dialog", "Calibration valid until");
});

test("at a desk, a finding is taken on, and a visit confirms it", async () => {
  const page = await begin("engineer", DESK);
  expect(await textOf(page, ".to-do")).not.toContain("drafted");
  await isFine(page);
  await press(page, "2 findings that nobody has taken");
  await reads(page, ".findings-foot", "rank above unusual use");
  await press(page, "Location", "thead");
  await page.waitForSelector("[aria-sort=ascending]");
  await press(page, "Location", "thead");
  await reads(page, ".findings tbody tr:first-child", "Cold home");
  await press(page, "Stuck meter", ".findings");
  await reads(page, ".answer", "and no volume is counted");
  await reads(page, ".check", "The home is heated");
  await page.waitForSelector(".day-charts .marked");
  await press(page, "Acknowledge…");
  expect(await page.$$eval("dialog input", (fields) => fields.length)).toBe(1);
  await answer(page, { note: "I drive there" });
  await reads(page, "aside", "with engineer");
  await press(page, "Record a visit…");
  await isFine(page);
  await answer(page, { result: "confirmed", note: "The impeller was blocked" });
  await reads(page, ".visits", "ConfirmedThe impeller was blocked");
  await isFine(page);
});

test("on a phone, another is dismissed as false, and the kinds are counted", async () => {
  const page = await begin("engineer", PHONE);
  await reads(page, ".to-do", "1 finding that nobody has taken");
  await press(page, "Cold home", ".findings");
  await reads(page, ".check", "thermostats are open");
  await reads(page, ".day-charts", "Room temperature");
  await press(page, "Acknowledge…");
  await answer(page);
  await press(page, "Record a visit…");
  await answer(page, { result: "open", note: "Nobody at home" });
  await reads(page, ".visits", "No resultNobody at home");
  await press(page, "Dismiss as false…");
  await isFine(page);
  await answer(page, { note: "The sensor lies on the balcony" });
  await reads(page, ".answer", "dismissed as false");
  await isFine(page);
  await press(page, "Findings", ".crumbs");
  await reads(page, ".visit-counts tbody", "Cold home01Stuck meter10");
  await isFine(page);
  await press(page, "Today", ".bottom");
  await page.waitForSelector(".needs[aria-busy=false]");
  expect(await textOf(page, ".needs")).not.toContain("finding");
  await press(page, "Alarms", ".pages");
  await reads(page, ".of-findings", "about findings");
});

test.each([
  { user: "viewer", size: DESK },
  { user: "harbour-clerk", size: PHONE },
])("$user gets from a caller's name to the reason for a cold flat in two clicks", async ({ user, size }) => {
  visitor.demo.hearth("command", "submit", "line-001-m001", "valve-close", "--yes", "--wait", "--reason", "a leak <b>below</b>");
  const page = await begin(user, size);
  const clicks = await page.evaluateHandle(() => {
    const counted = { count: 0 };
    addEventListener("click", () => counted.count++, true);
    return counted;
  });
  await search(page, "horvath");
  await press(page, "B. Horváth", ".hits");
  await reads(page, ".verdict .first", "The valve is closed.");
  expect(await textOf(page, ".verdict")).toMatch(/Ordered by admin on .*\. Reason: a leak <b>below<\/b>/);
  expect(await clicks.evaluate(({ count }) => count)).toBe(2);
  await reads(page, ".home-history", "Close valve, line-001-m001: verified");
  await isFine(page);

  await search(page, "petrovic");
  if (user === "harbour-clerk") return reads(page, ".search", "No matches");
  await press(page, "D. Petrović", ".hits");
  await reads(page, ".verdict .first", "and the neighbours' are not");
  await isFine(page);
});

test.each([DESK, PHONE])("at $width px, the search finds a building, and its rooms lead to the cold home", async (size) => {
  const page = await begin("engineer", size);
  await search(page, "hazel");
  await page.waitForSelector('.hits a[href*="household"] ~ a[href^="/meters/"]');
  await isFine(page);
  await page.keyboard.press("Enter");
  await reads(page, "section h1", "Hazel Tower");
  await reads(page, ".rooms", "target 20.0 °C");
  await isFine(page);
  await fill(page, ".heat-homes", { colour: "room" });
  await reads(page, ".home.in-cold", "102");
  await reads(page, ".day-charts", "Homes by room temperature");
  await isFine(page);
  await click(page, ".home.in-cold");
  await reads(page, "h1", "Flat 1-102");
  await reads(page, ".resident", "A-1");
});

test("a building gets another target, and its homes show the finding that follows", async () => {
  const page = await begin("engineer", DESK);
  await search(page, "hazel");
  await press(page, "Hazel Tower", ".hits");
  await click(page, ".tools summary");
  await press(page, "Change labels…");
  await send(page, { value: "25" });
  await reads(page, "dialog", "16 of 16 meters would change");
  await isFine(page);
  await answer(page);
  await click(page, ".heat-settings summary");
  await press(page, "Analyse again…");
  await answer(page);
  await expect.poll(() => visitor.demo.hearth("finding", "list"), { timeout: 30_000 }).toContain("cold-building");
  await search(page, "hazel 201");
  await press(page, "Flat 1-201", ".hits");
  await reads(page, ".findings", "against a target of 25.0 °C");
});

test("the exchange of a radio meter takes the new key, and a mistyped one changes nothing", async () => {
  const page = await visitor.logIn("/meters/radio-m004?do=exchange", "engineer");
  const address = () => JSON.parse(visitor.demo.hearth("meter", "show", "radio-m004", "-o", "json"));
  const before = address();
  await send(page, { address: SERIAL, key: "0f1e", reason: "order 12" });
  await page.waitForSelector("dialog [role=alert]");
  expect(address()).toEqual(before);
  await answer(page, { key: KEY });
  await reads(page, "aside", `mbus ${SERIAL}`);
  expect(visitor.demo.hearth("radio", "key", "list")).toContain(SERIAL);
});

test("the cluster sorts lines, heard senders and the audit log by every heading", async () => {
  const page = await visitor.logIn("/");
  await page.setViewport(DESK);
  for (const [address, call] of [
    ["/lines", "Lines/List"],
    ["/radio", "Radio/ListHeard"],
    ["/audit", "Audit/List"],
  ] as const) {
    await page.goto(`${visitor.demo.address}${address}`);
    await page.waitForSelector(".sort:not([inert] *)");
    for (let column = 1; column <= 5; column++) {
      const asked = page.waitForResponse((response) => response.url().endsWith(call));
      await click(page, `th:nth-child(${column}) .sort:not([inert] *)`);
      expect((await asked).headers()["grpc-message"], page.url()).toBeUndefined();
      await page.waitForSelector(`th:nth-child(${column})[aria-sort]:not([inert] *)`);
    }
  }
});
