// A meter as people use it: found, read, its valve moved.
import { expect, test } from "vitest";
import { click, press, reads, shows, textOf, visits } from "./visitor";

const visitor = visits();

/** One of the simulated meters that have a valve. */
function meterWithValve(): string {
  const { readings } = JSON.parse(visitor.demo.hearth("reading", "list", "-o", "json")) as {
    readings: { meter: string; valve: string }[];
  };
  return readings.find((reading) => reading.valve === "open")!.meter;
}

test("a meter is found by its name, and its valve is closed when that was read back", async () => {
  const page = await visitor.logIn("/");
  const meter = meterWithValve();
  await page.keyboard.press("/");
  await page.locator(".search input").fill(meter);
  await click(page, `.hits a[href$="${meter}"]`);
  await shows(page, "Close valve…");
  // The charts are loaded with the first meter.
  await page.waitForSelector(".plot canvas");
  await press(page, "Close valve…");
  await reads(page, "dialog", "Flat");
  await click(page, "dialog .btn.risk");
  await shows(page, "Read back: closed");
  await shows(page, "Open valve…");
  expect(visitor.demo.hearth("command", "list", "--meter", meter)).toContain("verified");
});

test("a meter is found by the serial number that its page shows, and billing by the word bill", async () => {
  const page = await visitor.logIn("/meters/line-001-m001");
  const serial = await page.waitForSelector("::-p-xpath(//dt[.='Serial number']/following-sibling::dd[1])");
  await page.keyboard.press("/");
  await page.locator(".search input").fill((await serial!.evaluate((value) => value.textContent)).slice(0, 8));
  await page.waitForSelector('.hits a[href="/meters/line-001-m001"]');
  await page.locator(".search input").fill("bill");
  await reads(page, ".hits", "BillingPage");
  expect(await textOf(page, ".hits")).toBe("BillingPage");
});

test("down the tree stands a building, which lists its meters", async () => {
  const page = await visitor.logIn("/plant");
  // What is grey is still on its way.
  const place = ".inner-places tbody a:not([inert] *)";
  const meter = ".place-meters a.med:not([inert] *)";
  await page.waitForSelector(place);
  while (!(await page.$(meter))) {
    const before = await page.$eval("section h1", (title) => title.textContent);
    await click(page, place);
    await page.waitForFunction((before) => document.querySelector("section h1")?.textContent !== before, {}, before);
    await page.waitForSelector(`${place}, ${meter}`);
  }
  await click(page, meter);
  await page.waitForSelector(".last-answer");
  expect(await page.$(".bytes")).toBeNull();
  await click(page, ".last-answer summary");
  await page.waitForSelector(".bytes");
});
