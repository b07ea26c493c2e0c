// A meter as people use it: found, read, its valve moved.
import type { Page } from "puppeteer-core";
import { describe, expect, test } from "vitest";
import { answer, click, fill, fitsPhone, isInView, isUsable, press, reads, send, shows, textOf, visits } from "./visitor";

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

const hearth = (...args: string[]) => visitor.demo.hearth(...args);

async function onPhone(path: string, user?: string): Promise<Page> {
  const page = await visitor.logIn(path, user);
  await fitsPhone(page);
  return page;
}

/** Returns the address of the home that has `meter`. */
function homeOf(meter: string): string {
  const { homes } = JSON.parse(hearth("home", "find", meter, "-o", "json")) as { homes: { selector: string }[] };
  return `/plant?${new URLSearchParams({ place: homes[0]!.selector })}`;
}

const states = (meter: string): string[] =>
  (JSON.parse(hearth("command", "list", "--meter", meter, "-o", "json")) as { commands: { state: string }[] }).commands.map(({ state }) => state);

describe("with the rule of a second person", () => {
  let meter = "";

  test("a closing awaits approval on every page, and another user finds it on Today and approves it", async () => {
    hearth("command", "rules", "--second-person-to-close", "on");
    for (const user of ["li", "wang"]) visitor.demo.addUser(user, "operator");
    meter = meterWithValve();
    hearth("command", "submit", meter, "valve-open", "--wait", "--yes");
    const li = await onPhone(`/meters/${meter}`, "li");
    await press(li, "Close valve…");
    await answer(li, { reason: "a leak below" });
    await reads(li, ".held-command", `Close valve, ${meter}: awaits approval`);
    await isInView(li, ".held-command");
    await li.waitForSelector('.held-command button[aria-disabled][title="Another user has to approve it."]');
    expect(await textOf(li)).not.toMatch(/moving|closing|expires/i);
    // The steps that are shown are those of the opening, which has ended.
    expect(await textOf(li, ".steps")).toContain("Read back: open");
    expect(await li.$(".steps .doing")).toBeNull();
    await isUsable(li);

    const wang = await onPhone("/today", "wang");
    await press(wang, `A command of li awaits approval: Close valve, ${meter}`);
    await reads(wang, ".steps-of", "awaits approval");
    await press(wang, "Approve…");
    await reads(wang, "dialog", "Reason givena leak below");
    await isUsable(wang);
    await answer(wang);
    await shows(li, "Read back: closed");
    expect(await li.$(".held-command")).toBeNull();
  });

  test("it is cancelled and approved at the home, and an opening needs no approval", async () => {
    const li = await visitor.logIn(`/meters/${meter}`, "li");
    const wang = await onPhone(homeOf(meter), "wang");
    for (const act of ["Cancel command", "Approve…"]) {
      hearth("command", "submit", meter, "valve-open", "--wait", "--yes");
      await press(li, "Close valve…");
      await answer(li);
      await wang.reload();
      await reads(wang, ".home-history li", `Close valve, ${meter}: awaits approval`);
      await press(wang, act, ".held-command");
      if (act === "Approve…") await answer(wang);
      await wang.waitForSelector(".held-command", { hidden: true });
      await expect.poll(() => states(meter)[0], { timeout: 30_000 }).toBe(act === "Approve…" ? "verified" : "cancelled");
      await li.reload();
    }
  }, 120_000);

  test("whoever approves at one meter is told of the whole batch, and a refusal is shown at its button", async () => {
    hearth("command", "submit", "--for", "name=*", "valve-close", "--yes", "--reason", "summer");
    const wang = await onPhone(`/meters/${meter}`, "wang");
    await press(wang, "Approve…");
    await reads(wang, "dialog", "meters · name=*");
    await wang.goto(`${visitor.demo.address}/commands`);
    await reads(wang, ".running .legend", "awaits approval");
    await wang.waitForSelector(".running button:not([aria-disabled])::-p-text(Approve…)");
    await fitsPhone(wang);
    await press(wang, "queued commands");
    await answer(wang);
    await wang.waitForSelector(".running", { hidden: true });
    hearth("command", "rules", "--second-person-to-close", "off");

    hearth("command", "submit", "--for", "name=*", "set-clock", "--per-minute", "1", "--yes");
    visitor.demo.addUser("caretaker", "operator", "building=Birch Court");
    const caretaker = await onPhone("/commands", "caretaker");
    await press(caretaker, "Pause");
    await reads(caretaker, ".running [role=alert]", "area");
    await isInView(caretaker, ".running [role=alert]");
    await press(wang, "Pause");
    await reads(wang, ".running .legend", "paused");
    await press(wang, "queued commands");
    await answer(wang);
  });

  test("the home does not judge by a reading from before its valve was opened", async () => {
    hearth("meter", "set", meter, "schedule=daily 03:00", "--yes");
    for (const action of ["valve-close", "read-now", "valve-open"]) hearth("command", "submit", meter, action, "--wait", "--yes");
    const page = await onPhone(homeOf(meter));
    await reads(page, ".verdict .first", `and meter ${meter} has not been read since`);
    expect(await textOf(page)).not.toMatch(/drew no heat|radiator valves/);
    hearth("command", "submit", meter, "read-now", "--wait");
    await reads(page, ".verdict .first", "The home is heated");
  });
});

test("every form asks before it saves a value that lacks a digit, and the home tells of the exchange", async () => {
  const meter = "line-001-m002";
  const edits = () => (JSON.parse(hearth("billing", "edits", "-o", "json")) as { edits: unknown[] }).edits.length;
  const page = await onPhone(`/meters/${meter}?do=exchange`);
  await send(page, { value: "1", firstValue: "0", serial: "70012345", reason: "order 7" });
  await reads(page, "dialog [role=alert]", "does not fit the others");
  await reads(page, "dialog [role=alert]", "The meter last sent");
  await isInView(page, "dialog [role=alert]");
  expect(edits()).toBe(0);
  await click(page, "dialog [name=consent]");
  await fill(page, "dialog", { value: "2" });
  await page.waitForSelector("dialog [name=consent]", { hidden: true });
  await send(page);
  await click(page, "dialog [name=consent]");
  await answer(page);
  await isInView(page, ".note.said::-p-text(The exchange is recorded)");
  expect(edits()).toBe(1);
  await page.goto(visitor.demo.address + homeOf(meter));
  await reads(page, ".home-history", `Meter ${meter} exchanged for device 70012345: final value 2 kWh, first value 0 kWh`);

  await page.goto(`${visitor.demo.address}/meters/line-001-m003`);
  await press(page, "Enter a reading…");
  await send(page, { time: new Date().toISOString().slice(0, 16), value: "1", reason: "card" });
  await reads(page, "dialog [role=alert]", "Nothing is saved yet");
  expect(edits()).toBe(1);
});

test("on a phone, a failed read is at the top, and a long energy keeps clear of the volume", async () => {
  const meter = "line-001-m004";
  const page = await onPhone(`/meters/${meter}`);
  const energy = await page.waitForSelector(".vals dd:not([inert] *)");
  hearth("meter", "set", meter, "schedule=daily 03:00", "address=199", "--yes");
  const gaps = await energy!.evaluate((value) => {
    const widths = ["1,234.567", "123,456.789", "1,234,567.891", "1,234,567,891.234"];
    return widths.map((digits) => {
      value.firstChild!.textContent = digits;
      const unit = value.lastElementChild!.getBoundingClientRect();
      const next = value.parentElement!.nextElementSibling!.getBoundingClientRect();
      return next.top >= unit.bottom ? innerWidth - unit.right : next.left - unit.right;
    });
  });
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(10);
  await press(page, "Read now");
  await reads(page, "main [role=alert]", "failed");
  await isInView(page, "main [role=alert]");
});

test("a failure that appears far from its button is scrolled to", async () => {
  const page = await onPhone("/commands");
  await page.evaluate(() => {
    const [button, failure] = [document.createElement("button"), document.createElement("p")];
    button.textContent = "Fail";
    Object.assign(failure, { role: "alert", textContent: "It has failed." });
    failure.style.margin = "3000px 0 500px";
    button.onclick = () => document.querySelector("main")!.append(failure);
    document.querySelector("main")!.prepend(button);
  });
  await press(page, "Fail");
  await isInView(page, "main > [role=alert]");
});

test("a name is found with any apostrophe, and a home that does not exist leads to the search", async () => {
  const home = "region,station,community,building,unit,household,account,name\nnorth,Harbour,Quay Road,Alder House,1,1-101,A-9,Síle O’Brien-D'Arcy\n";
  hearth("billing", "import", "households", visitor.demo.file("homes.csv", home));
  const page = await onPhone("/plant?place=building%3DNowhere%2Chousehold%3D9");
  await shows(page, "This home was not found");
  expect(await textOf(page)).not.toMatch(/notfound|hearth |Add meter/);
  await isUsable(page);
  for (const typed of ["O'Brien", "OBrien", "darcy"]) {
    await press(page, "Search", ".blank");
    await page.locator(".search input").fill(typed);
    await reads(page, ".hits", "Síle O’Brien");
    await page.reload();
  }
});
