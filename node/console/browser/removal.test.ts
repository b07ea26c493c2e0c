// A node dies with records that the database never got.
import { expect, test } from "vitest";
import { click, fitsPhone, isUsable, press, reads, send, textOf, visits } from "./visitor";

const visitor = visits("await nodes 3 voters\nawait lines-on 3 at-least 1\nawait polling\nstop database\npause 15s\nkill node 3\npause 10m\n");

test("its records are given up only after the refusal, and with the box ticked that has their number", { timeout: 180_000 }, async () => {
  const page = await visitor.logIn("/nodes");
  await page.waitForSelector("tbody button::-p-text(Remove…)", { timeout: 120_000 });
  await press(page, "Remove…");
  expect(await textOf(page, "dialog")).not.toContain("anyway");
  await send(page);
  await reads(page, "dialog [role=alert]", "in its spool that the database lacks");
  const [records] = /\d+ records?/.exec(await textOf(page, "dialog [role=alert]"))!;
  await reads(page, "dialog .consent", `I give up ${records} for good`);
  await press(page, "Remove anyway", "dialog");
  await page.waitForSelector("dialog [name=consent]:focus:invalid");
  await isUsable(page);
  await fitsPhone(page);
  await click(page, "dialog [name=consent]");
  await press(page, "Remove anyway", "dialog");
  await reads(page, "main", "2 alive.");
});
