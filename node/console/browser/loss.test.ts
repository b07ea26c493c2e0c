// An older dump is restored, and an issued run is gone for good. The tests are steps of one story.
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { click, fitsPhone, isUsable, press, reads, send, textOf, visits } from "./visitor";

const visitor = visits();

const LOST = "the issued run 1 (2024-11-01 to 2024-12-01, 1 statement)";
const HISTORY = "meter,time,energy [kWh]\nline-001-m001,2024-11-01T00:00:00Z,1000\nline-001-m001,2024-12-01T00:00:00Z,1300";
const HOUSEHOLD = "region=north,station=Harbour,community=Quay Road,building=Alder House,unit=1,household=1-101";

const draft = () => visitor.demo.hearth("billing", "draft", "--month", "2024-11", "--for", HOUSEHOLD);

function loseARun(): void {
  const { demo } = visitor;
  const [config, dump] = [demo.ofNode("config.toml"), demo.ofNode("older.dump")];
  demo.hearth("billing", "import", "readings", demo.file("history.csv", HISTORY), "--reason", "previous system");
  demo.hearth("household", "set", HOUSEHOLD, "--account", "A1-101");
  demo.hearth("tariff", "set", "all", "--from", "2024-01-01", "--currency", "EUR", "--heat-price", "0.1");
  demo.hearth("database", "dump", "--config", config, dump);
  demo.hearth("tariff", "set", "all", "--from", "2024-01-01", "--currency", "EUR", "--heat-price", "0.16");
  draft();
  demo.hearth("billing", "issue", "1", "--yes");
  // The node would put both back from its journal.
  const dataDir = /^data_dir = "(.*)"/m.exec(readFileSync(config, "utf8"))![1]!;
  rmSync(join(dataDir, "journal"), { recursive: true });
  demo.hearth("database", "restore", "--config", config, dump, "--yes");
}

test("what the database lacks is named, and given up by an admin", { timeout: 180_000 }, async () => {
  visitor.demo.addUser("clerk", "engineer");
  loseARun();
  const clerk = await visitor.logIn("/", "clerk");
  await clerk.waitForSelector(`.problems li::-p-text(issued run 1)`, { timeout: 90_000 });
  await clerk.waitForSelector('.problems button[aria-disabled=true][title="Needs the role admin"]');

  const page = await visitor.logIn("/");
  await reads(page, ".problems", LOST);
  await press(page, "Accept the loss…");
  await reads(page, "dialog li:first-child", LOST);
  await reads(page, "dialog li:last-child", "0.16");
  await isUsable(page);
  await fitsPhone(page);
  await send(page, { reason: "no newer dump" });
  await page.waitForSelector("dialog", { hidden: true });
  await page.waitForSelector(".problems button", { hidden: true });
});

test("the days of the lost run are billed again only after the refusal, and with the box ticked", async () => {
  draft();
  const page = await visitor.logIn("/billing");
  await press(page, "Run 2");
  await press(page, "Issue…");
  expect(await textOf(page, "dialog")).not.toContain("anyway");
  await send(page);
  await reads(page, "dialog [role=alert]", "run 1 was issued for 1 Nov 2024 to 30 Nov 2024");
  await press(page, "Issue anyway", "dialog");
  await page.waitForSelector("dialog [name=consent]:focus:invalid");
  await isUsable(page);
  await fitsPhone(page);
  await click(page, "dialog [name=consent]");
  await press(page, "Issue anyway", "dialog");
  await reads(page, ".billing-state", "Issued by dispatcher");
});
