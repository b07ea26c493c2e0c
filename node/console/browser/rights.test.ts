// Roles and areas, as their users see them.
import { expect, test } from "vitest";
import { click, isLoaded, press, shows, textOf, visits } from "./visitor";

const visitor = visits();
const METER = "line-001-m001";
const READ_NOW = ".act:not([inert] *) button";

function commands(meter: string): unknown[] {
  return (JSON.parse(visitor.demo.hearth("command", "list", "--meter", meter, "-o", "json")) as { commands: unknown[] }).commands;
}

test("a viewer may not command and is told which role may; an operator reads the meter now", async () => {
  visitor.demo.addUser("guest", "viewer");
  visitor.demo.addUser("li", "operator");
  const viewer = await visitor.logIn(`/meters/${METER}`, "guest");
  await viewer.waitForSelector(`${READ_NOW}[aria-disabled=true][title="Needs the role operator"]`);
  await click(viewer, READ_NOW);

  const operator = await visitor.logIn(`/meters/${METER}`, "li");
  await click(operator, `${READ_NOW}:not([aria-disabled])`);
  await expect.poll(() => commands(METER), { timeout: 30_000 }).toMatchObject([{ action: "read-now", state: "verified" }]);
});

test("a clerk enters readings and sends no commands; a viewer is told of both roles that may enter one", async () => {
  visitor.demo.addUser("anna", "clerk");
  visitor.demo.addUser("visitor", "viewer");
  const clerk = await visitor.logIn(`/meters/${METER}`, "anna");
  await clerk.waitForSelector(`${READ_NOW}[aria-disabled=true][title="Needs the role operator"]`);
  await press(clerk, "Enter a reading…");
  await shows(clerk, "Enter a manual reading");

  const viewer = await visitor.logIn(`/meters/${METER}`, "visitor");
  await viewer.waitForSelector('.act button[title="Needs the role clerk or operator"]');
});

test("an area hides the rest: in lists, in sums, in the search, and at the address of a meter", async () => {
  visitor.demo.addUser("caretaker", "operator", "building=Birch Court");
  const page = await visitor.logIn("/lines", "caretaker");
  await shows(page, "line-002");
  expect(await textOf(page)).not.toMatch(/line-00[13]/);

  await page.keyboard.press("/");
  await page.locator(".search input").fill("m001");
  await page.waitForSelector('.hits a[href$="line-002-m001"]');
  expect(await textOf(page, ".hits")).not.toMatch(/line-00[13]/);

  await page.goto(`${visitor.demo.address}/plant`);
  await isLoaded(page);
  expect(await textOf(page, ".tree-box .answer")).toMatch(/\b4 meters/);

  await page.goto(`${visitor.demo.address}/meters/${METER}`);
  await shows(page, "It may have been renamed or removed.");
});
