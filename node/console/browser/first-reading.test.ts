// From an empty folder to the first reading, with the mistakes that a first user makes.
import type { Page } from "puppeteer-core";
import { expect, test } from "vitest";
import { EmptyPlant } from "./empty";
import { browses, click, fill, fitsPhone, isUsable, press, reads, send } from "./visitor";

const visitor = browses(() => EmptyPlant.start());

const names = (page: Page) => page.$$eval("[name=meter-name]", (fields) => fields.map((field) => (field as HTMLInputElement).value));

test("the empty console leads to the first reading, past a wrong port, a wrong speed, a reload and a wrong meter address", async () => {
  const page = await visitor.newPage();
  await page.goto(visitor.demo.link);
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
