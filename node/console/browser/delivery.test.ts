// From a building's costs to a resident who opens the link in a mail. The tests are steps of one story.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { answer, click, downloaded, fill, fitsPhone, isUsable, press, reads, send, shows, textOf, visits } from "./visitor";

const folder = mkdtempSync(join(tmpdir(), "hearth-mail-"));
const server = spawn("/usr/bin/python3", ["-B", new URL("../../tests/billing/mail_server.py", import.meta.url).pathname, "0", folder]);
const port = Number(String(await once(server.stdout, "data")));
afterAll(() => {
  server.kill();
  rmSync(folder, { recursive: true });
});

const PAGES = "https://residents.example";
const visitor = visits(undefined, `[mail]\nserver = "127.0.0.1:${port}"\nencryption = "none"\nfrom = "heat@example.com"\npage_url = "${PAGES}"\n`);

const HOUSE = { region: "north", station: "Harbour", community: "Quay Road", building: "Alder House" };
const FLATS = ["101", "102", "201", "202"];
const NOVEMBER = { from: "2024-11-01", last: "2024-11-30" };

/** The link in the mail to `user`, at the node. */
function linkOf(user: string): string {
  const lines = readFileSync(join(folder, "messages"), "utf8").trim().split("\n");
  const mail = lines.map((line) => JSON.parse(line) as { to: string; text: string }).find(({ to }) => to.includes(`${user}@`));
  return visitor.demo.address + /\/resident\/\w+/.exec(mail?.text ?? "")?.[0];
}

function enter(kind: string, rows: string[]): void {
  visitor.demo.hearth("billing", "import", kind, visitor.demo.file("file.csv", rows.join("\n")), "--reason", "previous system");
}

test("a clerk shares a building's costs, and sends the statements", async () => {
  const readings = FLATS.flatMap((_, nth) => [0, 1, 2].map((month) => `line-001-m00${nth + 1},2024-1${month}-01,${1_000 + month * 100 * (nth + 3)}`));
  enter("readings", ["meter,day,energy [kWh]", ...readings]);
  const homes = FLATS.map((flat) => `${Object.values(HOUSE)},1,1-${flat},A${flat},<i>Tenant ${flat},80`);
  enter("households", [`${Object.keys(HOUSE)},unit,household,account,name,area`, ...homes]);
  enter("accounts", ["account,email", "A102,b@example.com", "A201,nobody@example.com"]);
  const rules = ["--preset", "germany", "--rule", "hot_water_use_percent=", "--tax", "19"];
  visitor.demo.hearth("tariff", "set", "Shared", "--from", NOVEMBER.from, "--currency", "EUR", ...rules);

  const page = await visitor.logIn("/billing?tab=costs");
  await page.setViewport({ width: 1280, height: 900 });
  await press(page, "Add a cost…");
  await answer(page, { ...HOUSE, ...NOVEMBER, name: "Gas", amount: "1800", currency: "EUR" });
  await press(page, "Residents", ".pages");
  await press(page, "Advances", ".billing-tabs");
  await press(page, "Add an advance…");
  await answer(page, { account: "A101", day: NOVEMBER.from, amount: "400", currency: "EUR" });
  await reads(page, "tbody", "400.00 EUR");
  await press(page, "Accounts", ".billing-tabs");
  await reads(page, "tbody", "A101<i>Tenant 101");
  await press(page, "Addresses…", "tbody tr:first-child");
  await send(page, { email: "a at example.com" });
  await reads(page, "dialog [role=alert]", "write one address");
  await answer(page, { email: "a@example.com", address: "1 Quay Road\nHarbour" });
  await press(page, "Mail", ".pages");
  await press(page, "Add an issuer…");
  await answer(page, { name: "Harbour Heat", address: "2 Mill Lane", note: "Pay within 30 days." });
  await reads(page, "tbody", "2 Mill Lane");

  await press(page, "Runs", ".pages");
  await press(page, "Draft a run…");
  await answer(page, { first: NOVEMBER.from, last: NOVEMBER.last, selector: "building=Alder House" });
  await press(page, "Issue…");
  await answer(page);
  await press(page, "Send or print");
  await reads(page, ".billing-states", "3 not sent1 no address");
  await press(page, "Preview…", "tbody tr:first-child");
  // 1,260 × 300 ÷ 1,800 + 540 ÷ 4 is 345.00, and 410.55 with tax.
  await reads(page, "dialog", "To be paid: 10.55 EUR");
  await isUsable(page);
  await press(page, "Close", "dialog");
  await press(page, "Send…");
  await answer(page);
  await reads(page, ".billing-states", "3 waiting");
  await press(page, "Mail", ".crumbs");
  await press(page, "Turn on…");
  await answer(page);
  await reads(page, "tbody", "2 sent · 1 refused");
  await press(page, "Statements of run 1");
  await reads(page, "tbody", "no such user");
  expect(await downloaded(page, "Print those not delivered", "main")).toMatch(/^%PDF.*%%EOF\n$/s);
  await fitsPhone(page);
  await isUsable(page);

  await press(page, "Mail", ".crumbs");
  await press(page, "Calculate a month…");
  await answer(page, { month: "2024-11" });
  await reads(page, "h1", "Information of November 2024");
}, 180_000);

test("a resident's link opens that account on a phone, and nothing else", async () => {
  const page = await visitor.newPage();
  await page.goto(linkOf("a"));
  await fitsPhone(page);
  await reads(page, "main", "November 2024300 kWh");
  await reads(page, "main", "1-000001");
  expect(await textOf(page)).not.toMatch(/A102|1-000002|400 kWh/);
  await isUsable(page);

  // Opens an address in the same page, so the test also fails if the first link has left a session behind.
  const status = async (address: string) => (await page.goto(address))?.status();
  const file = await page.$eval("li a", (link) => link.href);
  expect(file).toBe(`${linkOf("a")}/1-000001.pdf`);
  visitor.allow("404");
  expect(await status(`${linkOf("b")}/1-000001.pdf`)).toBe(404);
  expect(await status(linkOf("a").replace(/\w{4}$/, "0f0f"))).toBe(404);
  const place = Object.entries({ ...HOUSE, unit: "1", household: "1-101" }).map((label) => label.join("="));
  visitor.demo.hearth("household", "set", ...place, "--from", "2025-01-01", "--account", "N101");
  expect([await status(linkOf("a")), await status(file), await status(linkOf("b"))]).toEqual([404, 404, 200]);

  const office = await visitor.logIn("/billing?tab=accounts");
  await press(office, "Erase…", "tbody tr:first-child");
  await answer(office);
  await reads(office, "tbody", "A101erased");
  await press(office, "Links…", "tbody tr:nth-child(2)");
  await press(office, "Revoke all links", "dialog");
  await reads(office, "dialog", "Its links are revoked.");
  expect(await status(linkOf("b"))).toBe(404);
});

test("an account gets no other holder in the form, the table or a file, until a clerk confirms the person", async () => {
  visitor.allow("400");
  visitor.demo.addUser("clerk", "clerk");
  const refusal = "has or had another holder: <i>Tenant 102";
  const page = await visitor.logIn("/accounts/A202", "clerk");
  await page.setViewport({ width: 1280, height: 900 });
  await press(page, "Move in…");
  await send(page, { day: "2025-02-01", account: "A102", name: "Dana" });
  await reads(page, "dialog", refusal);
  await isUsable(page);
  await send(page, { account: "A202" });
  await reads(page, "dialog", "another holder: <i>Tenant 202");
  await click(page, "dialog [name=consent]");
  await answer(page);
  await reads(page, "main", "Dana");

  const colleague = await visitor.logIn("/billing?tab=import&kind=households");
  const file = visitor.demo.file("moves.csv", `${Object.keys(HOUSE)},unit,household,name\n${Object.values(HOUSE)},1,1-102,Bea\n`);
  await (await colleague.waitForSelector("input[type=file]"))?.uploadFile(file);
  await reads(colleague, "main", refusal);
  await click(colleague, "[name=samePerson]");
  await press(colleague, "Import…");
  await answer(colleague);
  expect(visitor.demo.hearth("account", "list", "A102")).toMatch(/Bea.*b@example\.com/);

  const house = Object.entries(HOUSE).map((label) => label.join("="));
  await page.goto(`${visitor.demo.address}/billing?tab=households&edit=flats&place=${encodeURIComponent(house.join())}`);
  const name = await page.waitForSelector("tbody:nth-of-type(2) [name=name]");
  expect(await name?.evaluate((field) => (field as HTMLInputElement).value)).toBe("Bea");
  await fill(page, "tbody:nth-of-type(2)", { name: "Bea Miller" });
  await click(page, ".flats-foot .main");
  await reads(page, "main", "has or had another holder");
  await click(page, "[name=samePerson]");
  await click(page, ".flats-foot .main");
  await shows(page, "is saved");
}, 120_000);

test("a correction leaves a resident's page as it was, and lists whoever was not reached", async () => {
  const hearth = visitor.demo.hearth.bind(visitor.demo);
  const resident = await visitor.newPage();
  await resident.goto(visitor.demo.address + /\/resident\/\w+/.exec(hearth("account", "link", "A102"))?.[0]);
  const before = await textOf(resident);
  expect(before).toMatch(/1-000002.*To be paid/s);
  hearth("account", "advance", "A201", "--day", NOVEMBER.from, "--amount", "100", "--currency", "EUR");
  hearth("billing", "correct", "1");

  const page = await visitor.logIn("/billing/2", "clerk");
  await page.setViewport({ width: 1280, height: 900 });
  await press(page, "Issue…");
  await reads(page, "dialog", "Amount before any added tax");
  await reads(page, "dialog", "Difference with tax and advances-100.00 EUR");
  await answer(page);
  await press(page, "Send or print");
  await reads(page, ".billing-states", "1 not sent");
  await press(page, "Preview…", "tbody tr:first-child");
  await reads(page, "dialog", "Difference, in your favour: 100.00 EUR");
  await page.goto(`${visitor.demo.address}/billing?tab=mail&mailing=1`);
  await reads(page, "main", "Run 2 has corrected this run");
  await reads(page, ".billing-states", "2 printed");
  expect(await textOf(page)).not.toMatch(/Send…|Print /);
  await isUsable(page);
  await resident.reload();
  expect(await textOf(resident)).toBe(before);

  // Run 2 is never sent, so the letter of run 3 goes on from the one that was printed.
  hearth("account", "advance", "A201", "--day", NOVEMBER.from, "--amount", "130", "--currency", "EUR");
  hearth("billing", "correct", "2");
  await page.goto(`${visitor.demo.address}/billing/3`);
  await press(page, "Differences (1)");
  await click(page, "tbody .billing-path");
  await reads(page, ".billing-statement", "the last statement that has reached the account-130.00");
}, 120_000);
