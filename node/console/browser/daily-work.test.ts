// What a dispatcher does every day: see what is missing, ask many meters, make a bill.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { click, downloaded, fill, fitsPhone, isLoaded, isUsable, press, reads, send, shows, visits, WORKBOOK } from "./visitor";

const visitor = visits();

test("many meters are asked at once, after the page has said how many, and each outcome is seen", async () => {
  const page = await visitor.logIn("/commands");
  await click(page, ".place-picker summary");
  await page.locator("input[name=for]").fill("line=line-001");
  await shows(page, "4 meters on 1 line");
  await isUsable(page);
  await page.locator("aside .field input").fill("a customer asked");
  await click(page, "aside .btn");
  await page.waitForFunction(() => /^\/commands\/\d+$/.test(location.pathname));
  await shows(page, "4 verified");
  await isUsable(page);
  expect(visitor.demo.hearth("audit")).toContain("a customer asked");
});

test("a file names the meters, after a wrong one was refused, and the history is sorted and saved", async () => {
  const list = join(tmpdir(), `hearth-meters-${process.pid}.csv`);
  const page = await visitor.logIn("/commands");
  const choose = async (text: string) => {
    writeFileSync(list, text);
    await (await page.waitForSelector("input[type=file]"))?.uploadFile(list);
  };
  await choose("tenant,flat\nAda,1\n");
  await reads(page, ".meter-file", "has no column name or meter");
  await choose("tenant;meter\nAda;line-001-m002\nBo;line-001-m003\n");
  await shows(page, "2 meters on 1 line");
  rmSync(list);
  await isUsable(page);
  await press(page, "Read 2 meters now");
  await shows(page, "2 verified");
  await press(page, "Meter", "thead");
  await reads(page, "tbody tr:first-child", "line-001-m002");
  await press(page, "All commands");
  await press(page, "Meters", "[data-list] thead");
  await reads(page, "[data-list] tbody tr:first-child", "2 meters");
  await page.select("[name=state]", "expired");
  await shows(page, "No commands with this result");
  await page.select("[name=state]", "verified");
  await reads(page, "[data-list] tbody tr:first-child", "2 verified");
  expect(await downloaded(page, "Download XLSX", "main")).toMatch(WORKBOOK);
  await fitsPhone(page);
});

test("a meter for which another one answers is missing, with the bytes that were heard", async () => {
  const list = join(tmpdir(), `hearth-import-${process.pid}.csv`);
  writeFileSync(list, "name,identity\nline-001-m001,9999999901010204\n");
  visitor.demo.hearth("meter", "import", list);
  const page = await visitor.logIn("/missing");
  await shows(page, "is answered for by another meter");
  await reads(page, "tbody", "is answered for by another meter");
  await shows(page, "The response is from");
  await page.waitForSelector(".bytes .expl tr:nth-child(3)");
  await isUsable(page);
  await click(page, "::-p-text(Read it again now)");
  await shows(page, "Read 1 meter again?");
  await click(page, "dialog .btn.main");
  await shows(page, "1 read requested");
  writeFileSync(list, "name,identity\nline-001-m001,\n");
  visitor.demo.hearth("meter", "import", list);
  rmSync(list);
  await shows(page, "Nothing is missing");
});

test("the rejected responses of that meter are among the flagged readings, and a flag narrows the list", async () => {
  await expect.poll(() => visitor.demo.hearth("reading", "list", "--flagged"), { timeout: 20_000, interval: 500 }).toContain("wrong-meter");
  const page = await visitor.logIn("/missing");
  await press(page, "Flagged readings");
  await reads(page, "tr[data-href$=line-001-m001]", "rejected: is answered for by another meter");
  await fitsPhone(page);
  await fill(page, "main", { flag: "unit-changed" });
  await press(page, "Show readings");
  await shows(page, "No such reading");
  expect(page.url()).toContain("flag=unit-changed");
});

test("the read rate has the ledger's figures for that meter, on the page and in its file", async () => {
  const ledger = () => JSON.parse(visitor.demo.hearth("ledger", "--from", "1h", "--meter", "line-001-m001", "--output", "json")).total;
  const before = ledger();
  const page = await visitor.logIn("/missing");
  await press(page, "Read rate");
  await reads(page, ".read-rate", "Nothing is counted before");
  await fill(page, "main", { last: "2099-12-31", selector: "line=line-001", group: "meter" });
  await press(page, "Show read rate");
  await press(page, "Read rate", "thead");
  await page.waitForSelector("th[aria-sort=descending]");
  const [heading, ...rows] = (await downloaded(page, "Download CSV", "main")).trim().split("\r\n");
  expect(heading).toBe("meter,due,on_time,late,backfilled,missed,waiting,open,unaccounted,success_percent");
  expect(rows).toHaveLength(4);
  const [due = 0, onTime = 0, late = 0, , missed = 0, , , , rate = 0] = rows[3]!.split(",").slice(1).map(Number);
  // The meter is read on meanwhile.
  const after = ledger();
  for (const [name, count] of Object.entries({ due, on_time: onTime, late, missed })) {
    expect(count, name).toBeGreaterThanOrEqual(before[name]);
    expect(count, name).toBeLessThanOrEqual(after[name]);
  }
  expect(missed).toBeGreaterThan(0);
  expect(rate).toBe(Math.floor((10_000 * (onTime + late)) / (onTime + late + missed)) / 100);
  // The page and the file are two calls, and a slot may begin or end between them.
  const pageIsAsFile = async () => {
    await page.reload();
    await reads(page, "tbody tr:last-child", "line-001-m001");
    const saved = (await downloaded(page, "Download CSV", "main")).trim().split("\r\n").at(-1)?.split(",") ?? [];
    const cells = await page.$$eval("tbody tr:last-child td", (cells) => cells.map((cell) => cell.textContent));
    expect([...cells.slice(0, 6), cells.at(-1)]).toEqual(["line-001-m001", ...saved.slice(1, 4), "0", saved[5], `${Number(saved.at(-1)).toFixed(2)} %`]);
  };
  await vi.waitFor(pageIsAsFile, { timeout: 30_000 });
  await fitsPhone(page);
});

test("the missed readings, the daily report and the list of meters are saved", async () => {
  const page = await visitor.logIn("/missing?span=week");
  expect(await downloaded(page, "Export", "main")).toContain("line-001-m001,line-001,wrong-meter");
  await shows(page, "Saved: missed-readings.csv");
  await fitsPhone(page);
  await press(page, "Daily report");
  expect(await downloaded(page, "Download HTML", "main")).toContain("<h1>Readings of 20");
  await shows(page, "Saved: readings-");
  expect(await downloaded(page, "Download XLSX", "main")).toMatch(WORKBOOK);
  await page.goto(`${visitor.demo.address}/import?what=meters`);
  expect(await downloaded(page, "Download XLSX", "main")).toMatch(WORKBOOK);
  await shows(page, "Saved: meters.xlsx");
  expect(await downloaded(page, "Download CSV", "main")).toContain("line-001-m001");
});

test("a pasted radio telegram is decrypted, and its key is in no address, storage or audit entry", async () => {
  // An invented meter and key.
  const text = "2D443A630100009001048D202A01020320BA9E14A9952C340E91911463B16406C8242F54335FFAACC562B595CC97";
  const key = "616E20696E76656E746564206B65792E";
  const page = await visitor.logIn("/radio?tab=decode");
  const traces: string[] = [];
  page.on("request", (request) => traces.push(request.url()));
  await isLoaded(page);
  await fill(page, "main", { text });
  await press(page, "Decode", ".trial");
  await reads(page, ".trial .bad", "give the meter's key");
  await fill(page, "main", { key });
  await press(page, "Decode", ".trial");
  await reads(page, ".vals", "Energy at due date");
  await fitsPhone(page);
  await isUsable(page);
  traces.push(page.url(), visitor.demo.hearth("audit"), await page.evaluate(() => JSON.stringify([localStorage, sessionStorage])));
  expect(traces.join()).not.toContain(key);
});

test("a report of last month has no row for meters that were added today", async () => {
  const page = await visitor.logIn("/reports");
  await shows(page, "Calculate consumption");
  await click(page, "form .btn.main");
  await shows(page, "none existed in this period");
  await isUsable(page);
});

test("readings are saved as CSV and as Parquet", async () => {
  const page = await visitor.logIn("/reports");
  await press(page, "Readings");
  expect(await downloaded(page, "Download CSV", "main")).toMatch(/meter,line,slot \[UTC\],.*,quality,quality_words,missed,/);
  await shows(page, "Saved: readings-");
  expect(await downloaded(page, "Download Parquet", "main")).toMatch(/^PAR1.*energy_joule.*hearth\.zone.*PAR1$/s);
  await fitsPhone(page);
});

test("a profile is opened, corrected, tried on a telegram and downloaded, and its text stays text", async () => {
  const manual = readFileSync(new URL("../../../docs/guide/profiles.md", import.meta.url), "utf8");
  const profile = /```toml\n(.*?)```/s.exec(manual)![1]!;
  const page = await visitor.logIn("/profiles");
  const checks = async (fields: Record<string, string>, result: string) => {
    await fill(page, "main", fields);
    await press(page, "Check");
    await reads(page, ".profiles-result", result);
  };
  const choose = async (text: string) => (await page.waitForSelector("input[type=file]"))?.uploadFile(visitor.demo.file("own.toml", text));
  await reads(page, "select", "mbus-generic");
  await checks({ known: "mbus-generic" }, "mbus-generic passes");
  await choose("#".repeat(1 << 20));
  await reads(page, ".profiles-result", "at most 65,536 bytes");
  await choose(profile.replace("storage = 1", '"<b>" = 1'));
  await reads(page, ".profiles-result", "unknown field `<b>`");
  await press(page, "Show line");
  expect(await page.$eval("textarea", (text) => text.value.slice(text.selectionStart, text.selectionEnd))).toMatch(/^"<b>" = 1.*date$/);
  await checks({ profile: profile.replace("331000", "5") }, "volume: expected 5, got 331000");
  await checks({ profile, telegram: profile.split('"""')[1]! }, "waterstar passes");
  await reads(page, ".vals", "0.331m³");
  expect(await downloaded(page, "Download TOML", "main")).toBe(profile);
  await fitsPhone(page);
  await isUsable(page);
});

test("a profile is saved after a preview, refused after a colleague's save, put back and removed", async () => {
  const builtIn = visitor.demo.hearth("profile", "show", "mbus-generic");
  const commented = `# a colleague's version\n${builtIn}`;
  const page = await visitor.logIn("/profiles");
  await reads(page, "select", "mbus-generic");
  await fill(page, "main", { known: "mbus-generic" });
  await page.waitForFunction(() => document.querySelector("textarea")?.value);
  await press(page, "Save…");
  await reads(page, "dialog", "Put version 1 of mbus-generic in force?");
  await reads(page, "dialog", "Replacesthe built-in profile");
  await isUsable(page);
  visitor.demo.hearth("profile", "add", visitor.demo.file("colleague.toml", commented), "--yes");
  await send(page);
  await reads(page, "dialog [role=alert]", "mbus-generic");
  await press(page, "Cancel", "dialog");

  await fill(page, "main", { known: "mbus-generic" });
  await page.waitForFunction(() => document.querySelector("textarea")?.value.startsWith("# a colleague"));
  await fill(page, "main", { profile: builtIn });
  await press(page, "Save…");
  await reads(page, "dialog", "ReplacesVersion 1");
  await send(page, { reason: "as the maker says" });
  await reads(page, "dialog", "Decode stored telegrams again");
  await press(page, "Preview", "dialog");
  await reads(page, "dialog", "Readings that change0");
  await press(page, "Cancel", "dialog");
  await reads(page, ".profiles-result", "Version 2 of mbus-generic is in force on every node.");
  expect(visitor.demo.hearth("audit")).toContain("as the maker says");

  await click(page, ".profiles-own summary");
  await press(page, "Put in force…", ".profiles-own");
  await send(page);
  await press(page, "Cancel", "dialog:has([name=first])");
  await reads(page, ".profiles-own summary", "Version 1");
  await fitsPhone(page);
  await isUsable(page);
  await press(page, "Remove…", ".profiles-own");
  await reads(page, "dialog", "The built-in profile of this name counts again.");
  await send(page);
  await reads(page, ".profiles-own summary", "removed");
  expect(visitor.demo.hearth("profile", "show", "mbus-generic")).toBe(builtIn);
});

test("every page is in one of five groups, on a desk and on a phone", async () => {
  const page = await visitor.logIn("/meters/line-001-m001");
  await page.setViewport({ width: 1440, height: 900 });
  await reads(page, ".tabs [aria-current]", "Meters");
  await reads(page, ".pages [aria-current]", "All meters");
  expect(await page.$$eval(".tabs a", (links) => links.map((link) => link.pathname))).toEqual(["/today", "/plant", "/meters", "/billing", "/nodes"]);
  await press(page, "System", ".tabs");
  await press(page, "Audit log", ".pages");
  await reads(page, "h1", "Audit log");
  await fitsPhone(page);
  await press(page, "Meters", ".bottom");
  await press(page, "Schedules", ".pages");
  await reads(page, "h1", "Schedules");
  await fitsPhone(page);
  await isUsable(page);
});
