// What is wrong for a while becomes an alarm, and somebody looks after it.
import { rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { answer, click, fill, fitsPhone, isLoaded, isUsable, press, reads, send, shows, textOf, visits } from "./visitor";

/** Nobody waits two minutes for an alarm here. */
const visitor = visits(undefined, '[alarms]\nopen_after = "1s"\n');

/** A gateway that nobody built yet. */
beforeAll(() => {
  const list = join(tmpdir(), `hearth-alarms-${process.pid}.csv`);
  const add = (kind: string, text: string) => {
    writeFileSync(list, text);
    visitor.demo.hearth(kind, "import", list);
  };
  add("line", "name,endpoint,station\nunbuilt,tcp://127.0.0.1:1,S9\n");
  add("meter", "name,line,dialect,address,schedule\nunbuilt-1,unbuilt,mbus,1,every 2s\n");
  rmSync(list);
});

test("an alarm is acknowledged with a note, and everybody sees by whom", async () => {
  const page = await visitor.logIn("/alarms");
  await shows(page, "Acknowledge");
  await shows(page, "S9");
  await isUsable(page);
  await click(page, "tbody .btn");
  await page.locator("dialog input").fill("Li builds it on Monday");
  await click(page, "dialog .btn.main");
  await shows(page, "Li builds it on Monday");
  await shows(page, "dispatcher,");
  expect(visitor.demo.hearth("alarm", "list", "-o", "json")).toContain("Li builds it on Monday");
});

test("messages about a place are silenced for some hours, until somebody ends that", async () => {
  const page = await visitor.logIn("/alarms");
  await click(page, "::-p-text(Silence)");
  await page.locator("dialog [name=at]").fill("S9");
  await press(page, "Station S9", "dialog");
  await click(page, "dialog .btn.main");
  await shows(page, "Active silences");
  await shows(page, "silenced until");
  await isUsable(page);
  await click(page, "::-p-text(End silence)");
  await page.waitForFunction(() => !document.body.innerText.includes("Active silences"));
});

test("a rule is tried before it is saved, raises an alarm with a curve, and is changed and removed", async () => {
  const page = await visitor.logIn("/rules");
  await press(page, "Hot return");
  expect(await page.$eval("[name=limit]", (field) => (field as HTMLInputElement).value)).toBe("");
  await send(page, { limit: "5", clearsAt: "6", duration: "0" });
  await reads(page, ".value-field:has([name=clearsAt])", "cannot clear at 6 °C");
  await send(page, { clearsAt: "4.5", selector: "name=line-002-m001" });
  await reads(page, ".rule-trial", "would have raised 1 alarm.");
  expect(visitor.demo.hearth("alarm", "rule", "list", "-o", "json")).not.toContain("hot-return");
  await isUsable(page);
  await answer(page);
  await reads(page, ".rules", "Return temperature above 5 °CClears at 4.5 °C · Only while water flows");
  await isUsable(page);

  await press(page, "Alarms", ".pages");
  await press(page, "hot-return", ".alarms");
  await reads(page, ".line-chart", "Limit 5 °C");
  await isUsable(page);
  await fitsPhone(page);

  await press(page, "hot-return", "aside");
  await press(page, "Change…");
  await send(page, { limit: "150" });
  await reads(page, ".rule-trial", "no alarm");
  await fill(page, "dialog", { duration: "90" });
  await press(page, "Try on the last 7 days", "dialog");
  await press(page, "Save rule", "dialog");
  await reads(page, ".rules", "above 150 °C for 90 min");
  await fitsPhone(page);
  await press(page, "Remove…");
  await answer(page);
  await reads(page, ".answer", "There is no rule yet");
});

test("a neighbour's silent meter is no alarm of a home or an area that only shares its line", async () => {
  const meters = "name,line,dialect,address,schedule,building,household\nmute,line-001,mbus,199,every 2s,Next Door,1\n";
  visitor.demo.hearth("meter", "import", visitor.demo.file("mute.csv", meters));
  visitor.demo.addUser("own", "clerk", "building=Alder House");
  visitor.demo.addUser("next", "clerk", "building=Next Door");
  const silent = () => visitor.demo.hearth("alarm", "list", "--code", "meters-silent");
  await expect.poll(silent, { timeout: 40_000 }).toContain("mute");
  const home = (place: string) => `/plant?${new URLSearchParams({ place })}`;

  const next = await visitor.logIn(home("building=Next Door,household=1"), "next");
  await shows(next, "Open alarms");
  const dispatcher = await visitor.logIn(home("building=Next Door,household=1"));
  await shows(dispatcher, "Open alarms");
  await dispatcher.goto(visitor.demo.address + home("building=Alder House,household=1-101"));
  await reads(dispatcher, ".verdict", "The home is heated");
  expect(await textOf(dispatcher)).not.toContain("mute");

  const own = await visitor.logIn("/today", "own");
  await reads(own, ".network-now", "The network nowOK");
  expect(await textOf(own)).not.toMatch(/Critical|Single meters|mute/);
  await own.goto(`${visitor.demo.address}/alarms`);
  await isLoaded(own);
  expect(await textOf(own)).not.toContain("silent");
  await reads(own, ".note", "you see only what is in your area");
}, 120_000);
