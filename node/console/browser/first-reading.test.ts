// From an empty folder to the first reading and the first bill, with the mistakes that a first user makes. Each test goes on
// where the one before has ended.
import type { Page } from "puppeteer-core";
import { expect, test } from "vitest";
import { PASSWORD } from "./demo";
import { EmptyPlant, SERIALS } from "./empty";
import { answer, browses, click, downloaded, fill, fitsPhone, isUsable, press, reads, send, textOf } from "./visitor";

const visitor = browses(() => EmptyPlant.start());

const names = (page: Page) => page.$$eval("[name=meter-name]", (fields) => fields.map((field) => (field as HTMLInputElement).value));

/** Of all tests so far, as the browser has seen them. */
const steps = { clicks: 0, forms: new Set<string>() };

async function logIn(page: Page): Promise<void> {
  const origin = new URL(visitor.demo.link).origin;
  await page.goto(`${origin}/login`);
  const body = JSON.stringify({ user: "admin", password: PASSWORD });
  await page.evaluate((body) => fetch("/session", { method: "POST", headers: { "content-type": "application/json" }, body }), body);
  await page.goto(origin);
}

/** Opens the console. From then on only clicks lead anywhere. */
async function counted(): Promise<Page> {
  const page = await visitor.newPage();
  await page.exposeFunction("clicked", () => void steps.clicks++);
  await page.exposeFunction("sent", (form: string) => void steps.forms.add(form));
  await page.evaluateOnNewDocument(`
    addEventListener("click", () => clicked(), true);
    addEventListener("submit", (event) => sent(event.submitter.textContent), true);`);
  await logIn(page);
  return page;
}

async function opened(path: string): Promise<Page> {
  const page = await visitor.newPage();
  await logIn(page);
  await page.waitForSelector(".top");
  await page.goto(new URL(path, visitor.demo.link).href);
  return page;
}

const row = (number: number) => `.flats-table tbody:nth-of-type(${number})`;

async function paste(page: Page, selector: string, rows: readonly (readonly unknown[])[]): Promise<void> {
  const text = rows.map((cells) => `${cells.join("\t")}\r\n`).join("");
  await (await page.waitForSelector(selector))?.evaluate((field, text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  }, text);
}

const column = (page: Page, name: string) =>
  page.$$eval(`.flats-table [name=${name}]`, (fields) => fields.map((field) => (field as HTMLInputElement).value).filter(Boolean));

test("the link of hearth up has a password chosen, and works once", async () => {
  visitor.allow("400");
  const page = await visitor.newPage();
  const choose = async (password: string, again: string) => {
    await fill(page, "form", { password, again });
    await press(page, "Save and log in");
  };
  await page.goto(visitor.demo.link);
  await choose(PASSWORD, "another one");
  await reads(page, "[role=alert]", "differ");
  expect(page.url()).not.toContain("hearth-link");
  await isUsable(page);
  await choose("short", "short");
  await reads(page, "[role=alert]", "at least 10 characters");
  await choose(PASSWORD, PASSWORD);
  await page.waitForSelector(".top");

  await page.goto(new URL("/settings", visitor.demo.link).href);
  expect(await downloaded(page, "Download", ".browser-certificate")).toContain("BEGIN CERTIFICATE");
  await reads(page, ".browser-certificate", "localhost");

  await page.goto(visitor.demo.link);
  await choose("of somebody else", "of somebody else");
  await reads(page, "[role=alert]", "has been used");
  await press(page, "I have a password");
  await fill(page, "form", { username: "admin", password: PASSWORD });
  await press(page, "Log in");
  await page.waitForSelector(".top");
});

test("a building of twelve flats takes a scan, one form and six clicks, one of them for a mistake", async () => {
  const page = await counted();
  await press(page, "Find meters");
  await fill(page, "main", { address: visitor.demo.houseGateway, name: "house" });
  await press(page, "Scan");
  await expect.poll(() => names(page), { timeout: 60_000 }).toHaveLength(12);
  const suggested = await names(page);
  expect(suggested.toSorted()).toEqual(SERIALS.map((serial) => `house-${serial}`));
  await reads(page, ".setup-meters", "address 12");
  expect(await names(page)).toEqual(suggested);
  await press(page, "Add and read 12 meters");
  await reads(page, ".vals", "kWh");

  await press(page, "Next: enter the flats");
  await fill(page, "main", { building: "Elm Road 3" });
  await reads(page, ".flats-free", "12 meters are in no flat yet");
  const flats = SERIALS.map((_, index) => [`Resident ${index + 1}`, index + 1, `${60 + index},5`, `A-${index + 1}`]);
  await paste(page, `${row(1)} [name=household]`, [["Mieter", "Wohnung", "Fläche (m²)", "Konto"], ...flats]);
  await expect.poll(() => column(page, "area")).toHaveLength(12);
  const offered = await page.$$eval(".flats-form > datalist option", (options) => options.map(({ value }) => value));
  expect(offered.toSorted()).toEqual(suggested.toSorted());
  await paste(
    page,
    `${row(1)} [name=meter]`,
    SERIALS.slice(0, 11).map((serial) => [serial]),
  );
  await expect.poll(() => column(page, "meter")).toHaveLength(11);
  await fill(page, row(12), { meter: `house-${SERIALS[0]}` });
  await press(page, "Save the building");
  await reads(page, row(12), 'is also given for "Elm Road 3 / 1"');
  await reads(page, "[role=alert]", "Nothing was saved");
  await isUsable(page);
  await fitsPhone(page);
  await fill(page, row(12), { meter: `house-${SERIALS[11]}` });
  await press(page, "Save the building");
  await reads(page, "main", "Elm Road 3 is saved");
  await isUsable(page);
  expect(steps).toEqual({ clicks: 6, forms: new Set(["Scan", "Add and read 12 meters", "Save the building"]) });
}, 120_000);

test("Today leads from there to an issued bill, twenty clicks after the empty console", async () => {
  const page = await counted();
  const now = new Date();
  const [first, after] = [-1, 0].map((months) => new Date(Date.UTC(now.getFullYear(), now.getMonth() + months, 1)).toISOString().slice(0, 10));
  await reads(page, ".first-bill", "Add a tariff");
  await isUsable(page);
  await press(page, "Set the prices");
  await press(page, "Add a tariff…");
  await answer(page, { name: "Heat", currency: "EUR", from: first!, heatPrice: "0.10" });

  await press(page, "Today", ".top");
  await press(page, "Import earlier readings");
  await reads(page, ".billing-sample", "meter,time,energy [kWh]");
  const readings = SERIALS.flatMap((serial) => [`house-${serial},${first} 00:00,100`, `house-${serial},${after} 00:00,600`]);
  await (await page.waitForSelector("input[type=file]"))?.uploadFile(visitor.demo.file("earlier.csv", ["meter,time,energy [kWh]", ...readings].join("\n")));
  // The click on "Choose a file…".
  steps.clicks++;
  await press(page, "Import…");
  await answer(page, { reason: "from the former service" });

  await press(page, "Today", ".top");
  await press(page, "has not been drafted yet");
  await press(page, "Draft a run…");
  await answer(page);
  await reads(page, ".billing-to-do", "No row is held");
  await press(page, "Issue…");
  await reads(page, "dialog", "600.00 EUR");
  await answer(page);
  await reads(page, ".billing-state", "Issued by admin");
  expect(steps.clicks).toBe(20);
}, 120_000);

test("Today asks for a copy of the recovery key until the right one is entered", async () => {
  const page = await opened("/");
  await press(page, "Save the key…");
  await reads(page, ".recovery-key", "HEARTH-");
  const key = await downloaded(page, "Download as a file", "dialog");
  await isUsable(page);
  await fitsPhone(page);
  await fill(page, "dialog", { copy: key.trim().slice(0, -1) });
  await press(page, "A copy is elsewhere", "dialog");
  await reads(page, "[role=alert]", "not the recovery key");
  await answer(page, { copy: key.trim().toLowerCase() });
  await expect.poll(() => textOf(page), { timeout: 30_000 }).not.toContain("Save the key…");
});

test("a building's table is opened again, for a flat whose meter is read by hand", async () => {
  const page = await opened("/plant?place=building%3DElm+Road+3");
  await press(page, "Edit flats");
  await expect.poll(() => column(page, "area")).toEqual(SERIALS.map((_, index) => `${60 + index}.5`));
  await fill(page, row(13), { household: "Attic", area: "40", name: "Ada", account: "A-1", meter: "W-13" });
  await click(page, `${row(13)} [name=byHand]`);
  await press(page, "Save the building");
  await reads(page, row(13), "has or had another holder: Resident 1");
  await click(page, "[name=samePerson]");
  await press(page, "Save the building");
  await reads(page, row(13), 'Account A-1 also has "Elm Road 3 / 1"');
  await press(page, "Save the building");
  await reads(page, "main", "Elm Road 3 is saved");
  await press(page, "Go to Today");
  await reads(page, ".day", "12 meters were read");
  expect(await textOf(page, ".day")).not.toMatch(/13 meters|1 more|not read/);
  await page.goto(new URL("/meters/W-13", visitor.demo.link).href);
  await reads(page, "main", "It is read by hand");
  await press(page, "Enter a reading…");
  await page.waitForSelector("dialog [name=value]");
}, 120_000);

test("a household may be the first thing that a building has", async () => {
  const page = await opened("/billing?tab=households");
  await press(page, "Set a household…");
  await click(page, "summary::-p-text(Name a place that has no meter)");
  await fill(page, "dialog", { building: "Oak Lane 1" });
  await answer(page, { household: "1", account: "O-1" });
  await reads(page, "tbody", "Oak Lane 1");
});

test("a second line leads to its first reading, past a wrong port, a wrong speed, a reload and a wrong meter address", async () => {
  const page = await opened("/lines");
  await press(page, "Find meters");
  await fill(page, "main", { scheme: "rfc2217", address: "127.0.0.1", name: "cellar", extraAnswerMs: "100" });
  await press(page, "Scan");
  await reads(page, "[role=alert]", "is no endpoint");

  await fill(page, "main", { address: "127.0.0.1:1" });
  await press(page, "Scan");
  await reads(page, "[role=status]", "127.0.0.1:1 refuses the connection: check the port number");

  await fill(page, "main", { address: visitor.demo.gateway, methods: "secondary primary" });
  await press(page, "Save and scan");
  await reads(page, "[role=status]", "No meter answers at 2400 bit/s with parity even: try another speed");

  await click(page, "summary::-p-text(Addresses to try)");
  await fill(page, "main", { mask: "12x" });
  await press(page, "Scan");
  await reads(page, "main", '"12X": write 8 digits');

  await fill(page, "main", { baud: "9600", mask: "" });
  await press(page, "Save and scan");
  await expect.poll(() => names(page), { timeout: 30_000 }).toEqual(["cellar-12345678", "cellar-87654321"]);
  await reads(page, "main", "Scanning");
  expect(await page.$("[role=status] .note")).toBeNull();
  await fill(page, ".setup-meters li:nth-child(1)", { "meter-name": "flat 1" });
  await click(page, ".setup-meters li:nth-child(2) [type=checkbox]");
  await press(page, "Enter an address");
  await fill(page, ".setup-meters li:nth-child(3)", { "meter-address": "87654320", "meter-name": "flat 2" });

  await page.reload();
  await expect.poll(() => names(page), { timeout: 30_000 }).toEqual(["flat 1", "cellar-87654321", "flat 2"]);
  await reads(page, "main", "Scanning");
  await isUsable(page);
  await fitsPhone(page);
  await press(page, "Add and read 2 meters");
  await reads(page, "[aria-label='flat 1'] .vals", "Energy");
  await reads(page, "[aria-label='flat 2']", "No meter answers at the mbus address 87654320");
  await isUsable(page);

  await press(page, "Edit…");
  await send(page, { address: "87654321" });
  await reads(page, "[aria-label='flat 2'] .vals", "kWh");
  await fitsPhone(page);
}, 120_000);
