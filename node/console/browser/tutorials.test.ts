// The tutorials of docs/tutorials, each as its page describes it.
import { beforeAll, describe, expect, test } from "vitest";
import { Demo } from "./demo";
import { answer, browses, click, downloaded, fill, fitsPhone, isUsable, press, reads, send, type Visitor, visits } from "./visitor";
import { PATIENCE_MS, townOf, Tutorial } from "./tutorial";

const DAY = 86_400_000;
const ENGLISH = {
  lines: "Meters › Lines",
  find: "Find meters",
  address: "Address and port",
  name: "Name of the line",
  scan: "Scan",
  add: "Add and read 2 meters",
  radio: "Meters › Radio",
  noKey: "no key",
  addKey: "Add key…",
  decrypted: "decrypted",
};
const CHINESE: typeof ENGLISH = {
  lines: "表计 › 线路",
  find: "搜索热表",
  address: "地址和端口",
  name: "线路名称",
  scan: "搜索",
  add: "添加并抄读 2 块热表",
  radio: "表计 › 无线",
  noKey: "缺少密钥",
  addKey: "添加密钥…",
  decrypted: "已解密",
};

async function technician(visitor: Visitor, suffix: string, words: typeof ENGLISH): Promise<void> {
  const { demo } = visitor;
  const page = await visitor.newPage();
  if (suffix) await page.evaluateOnNewDocument(() => Object.defineProperty(navigator, "language", { value: "zh-CN" }));
  const tutorial = await Tutorial.begin(`technician${suffix}`, demo, page);
  await tutorial.open(words.lines);
  await tutorial.choose(words.find);
  await reads(page, "label:has([name=address])", tutorial.named(words.address));
  await reads(page, "label:has([name=name])", tutorial.named(words.name));
  await fill(page, "main", { address: await demo.tells(/a spare gateway is at (\S+)/), name: "cellar" });
  await tutorial.choose(words.scan);
  await page.waitForSelector(".setup-meters li:nth-child(2)", { timeout: PATIENCE_MS });
  await tutorial.picture(`tutorial-scan${suffix}`);
  await tutorial.choose(words.add);
  for (const meter of ["cellar-12345678", "cellar-87654321"]) await reads(page, `[aria-label='${meter}'] .vals`, "kWh");
  await tutorial.picture(`tutorial-reading${suffix}`);

  const key = await demo.tells(/radio-m001 lacks its key, which is (\S+)/);
  const row = 'tr:has(a[href$="radio-m001"])';
  await tutorial.open(words.radio);
  await reads(page, row, tutorial.named(words.noKey));
  await tutorial.picture(`tutorial-heard${suffix}`);
  await tutorial.choose(words.addKey, row);
  await answer(page, { key });
  await reads(page, row, tutorial.named(words.decrypted));
  await press(page, "radio-m001", row);
  await reads(page, ".vals", "kWh");
  await reads(page, ".reception", "roof-west");
  await tutorial.picture(`tutorial-radio-meter${suffix}`);
}

describe("in one town", () => {
  const visitor = visits(undefined, undefined, townOf("README"));
  const begin = async (name: string) => Tutorial.begin(name, visitor.demo, await visitor.newPage());
  beforeAll(() => visitor.demo.prints("The town is ready"), 180_000);

  test("the technician reads a first line and a first radio meter", () => technician(visitor, "", ENGLISH), 180_000);

  test("the engineer takes on a finding, and records a visit", async () => {
    const tutorial = await begin("engineer");
    const { page } = tutorial;
    await tutorial.open("Heat › Findings");
    await reads(page, ".findings tbody tr:first-child", "Cold home");
    await tutorial.picture("tutorial-findings");
    await tutorial.choose("Stuck meter", ".findings");
    await reads(page, ".check", "check the flow sensor");
    await page.waitForSelector(".day-charts .marked");
    await tutorial.picture("tutorial-finding");
    await tutorial.choose("Acknowledge…");
    await answer(page, { note: "I go there on Monday" });
    await tutorial.choose("Record a visit…");
    await answer(page, { result: "confirmed", note: "The impeller was blocked" });
    await reads(page, ".visits", "ConfirmedThe impeller was blocked");
    await tutorial.picture("tutorial-visit");
  });

  test("the clerk bills a year", async () => {
    const tutorial = await begin("clerk");
    const { page } = tutorial;
    const json = (...command: string[]) => JSON.parse(visitor.demo.hearth(...command, "-o", "json"));
    await tutorial.open("Billing › Tariffs and costs");
    await reads(page, "tbody", "Cedar Lodge");
    await tutorial.picture("tutorial-tariffs");

    const first: string = json("tariff", "list").tariffs[0].from;
    const last = new Date(Date.parse(first) + 364 * DAY).toISOString().slice(0, 10);
    await tutorial.choose("Runs", ".pages");
    await tutorial.choose("Draft a run…");
    await answer(page, { first, last });
    await reads(page, ".billing-to-do", "1 row is held");
    await tutorial.picture("tutorial-draft");

    await tutorial.choose("Start the review");
    await page.waitForSelector(".billing-curve");
    await tutorial.picture("billing-review");
    const counted = Number(json("billing", "rows", "1", "--status", "held").rows[0].row.used_in_unit);
    await tutorial.choose("Give an amount…");
    await send(page, { amount: "300", reason: "agreed with the tenant" });
    await reads(page, "dialog [role=alert]", "300 kWh is far from the calculated");
    await answer(page, { amount: String(counted + 300) });
    await reads(page, "main", "No row is held for review.");

    await tutorial.choose("Overview", ".billing-tabs");
    await reads(page, ".billing-doubts", "weather");
    await tutorial.choose("Confirm…");
    await answer(page, { reason: "first year" });
    await tutorial.choose("Issue…");
    await answer(page);
    await reads(page, ".billing-state", "Issued by demo");
    await tutorial.choose("Statements", ".billing-tabs");
    await press(page, "Cedar Lodge", "tbody");
    await reads(page, ".billing-statement", "Capacity");
    await tutorial.picture("tutorial-statement");
    await click(page, ".crumbs a:last-of-type");
    await tutorial.choose("Download…");
    expect(await downloaded(page, "PDF", "dialog")).toMatch(/^%PDF/);
  }, 180_000);

  test("the integrator follows the feed", async () => {
    const tutorial = await begin("integrator");
    expect(JSON.parse(tutorial.type())).toHaveProperty("energy_joule");
    await tutorial.typeUntil('"meter":"line-001-m002"');
    tutorial.type();
    expect(JSON.parse(tutorial.type()).rows).toHaveLength(2);
    tutorial.type();
    await tutorial.typeUntil(".csv");
    await tutorial.open("System › Outlets");
    await reads(tutorial.page, ".outlets", "Last delivery");
    await tutorial.picture("tutorial-outlet");
    tutorial.type();
    expect(tutorial.blocksLeft).toBe(0);
  });

  test("the administrator restores the database, and loses no reading", async () => {
    const tutorial = await begin("administrator");
    await tutorial.page.goto("about:blank");
    expect(tutorial.type()).toContain("keys of meters");
    tutorial.type();
    tutorial.type();
    await tutorial.typeUntil("replayed");
    await tutorial.page.goto(visitor.demo.address);
    await tutorial.open("Today");
    await reads(tutorial.page, ".problems", "replayed");
    await tutorial.picture("tutorial-restore");
    await tutorial.typeUntil("moved@example.com");
    tutorial.type();
    expect(tutorial.blocksLeft).toBe(0);
    await tutorial.page.close();
    await visitor.demo.stop();
    await visitor.demo.prints("\nas promised");
  }, 240_000);
});

describe("on the live screen", () => {
  const visitor = browses(() => Demo.onScreen(townOf("dispatcher")));

  test("the dispatcher follows a failed station from its alarm to its end", async () => {
    const { demo } = visitor;
    const tutorial = await Tutorial.begin("dispatcher", demo, await visitor.newPage());
    const { page } = tutorial;
    await tutorial.open("Today › Alarm rules");
    await tutorial.choose("Cold supply");
    await reads(page, "dialog", tutorial.named("Clears at (°C)"));
    await fill(page, "dialog", { limit: "50", clearsAt: "55", duration: "10", timeUnit: "s" });
    await tutorial.choose("Try on the last 7 days", "dialog");
    await reads(page, ".rule-trial", "would have raised no alarm");
    await tutorial.picture("tutorial-rule");
    await tutorial.choose("Save rule", "dialog");
    await reads(page, ".rules", "Supply temperature below 50 °C for 10 s");
    expect(tutorial.type()).toContain("cold-supply");

    await tutorial.linger();
    await tutorial.open("Today");
    await reads(page, ".now-head", tutorial.named("The network now"));
    demo.press("s");
    await tutorial.typeUntil("station Harbour: supply temperature below 50 °C");
    await reads(page, ".tile.is-critical", `north${tutorial.named("Critical")}`);
    await page.waitForSelector(".alarm-dot.is-critical");
    await reads(page, ".now-alarms", "Station Harbour: supply temperature below 50 °C");
    expect(await page.$$(".now-alarms ::-p-text(cold-supply)")).toHaveLength(1);
    // In the first days of a month the town has readings to bill, and the page has no such button.
    const hideNextStep = await page.$(`.first-bill ::-p-text(${tutorial.named("We do not bill")})`);
    await hideNextStep?.click();
    await page.waitForSelector(".first-bill", { hidden: true });
    await tutorial.linger();
    await tutorial.picture("tutorial-now");
    await press(page, "Station Harbour", ".now-alarms");
    await reads(page, ".line-chart", "Limit 50 °C");
    await tutorial.choose("Acknowledge");
    await answer(page, { note: "Li drives to Harbour" });
    await reads(page, "aside", "Li drives to Harbour");
    await tutorial.picture("tutorial-alarm");

    demo.press("s");
    await tutorial.typeUntil("ended");
    await reads(page, ".alarm-state", tutorial.named("Ended"));
    expect(tutorial.blocksLeft).toBe(0);
  }, 300_000);

  test("a leak raises the demo's rule on low pressure, and the station's page shows the controller's points", async () => {
    const { demo } = visitor;
    const page = await visitor.newPage();
    await page.goto(demo.link);
    await page.waitForSelector(".top");
    await page.goto(`${demo.address}/plant?place=${encodeURIComponent("region=north,station=Harbour")}`);
    await reads(page, ".point-tiles", "make-up pumpstopped");
    demo.press("p");
    await reads(page, ".point-tiles", "make-up pumprunning");
    await reads(page, ".now-alarms", "below 2 bar (rule low-pressure)");
    await press(page, "secondary pressure", ".point-tiles");
    await reads(page, ".points .h3", "secondary pressure bar");
    await isUsable(page);
    await fitsPhone(page);
    await press(page, "plc-harbour", ".controller");
    await reads(page, ".plots", "Pressure bar");
    await reads(page, ".point-tiles", "circulation pumprunning");
    await page.close();
    await demo.stop();
    await demo.prints("\nas promised");
  }, 300_000);
});

describe("in Chinese", () => {
  const visitor = visits(undefined, undefined, townOf("technician.zh-CN"));

  test("the technician reads a first line and a first radio meter", () => technician(visitor, ".zh-CN", CHINESE), 180_000);
});
