// The console as people use it: a real browser, a real cluster.
import { expect, test } from "vitest";
import { PASSWORD, USER } from "./demo";
import { click, fill, fitsPhone, isLoaded, isUsable, shows, visits } from "./visitor";

const visitor = visits();

test("somebody logs in, sees the day and a line, and logs out", async () => {
  const page = await visitor.logIn("/");
  await shows(page, "12 meters were read");
  await shows(page, "Nothing else needs attention");
  await page.keyboard.press("g");
  await page.keyboard.press("l");
  await page.waitForSelector("tbody tr:nth-child(3)");
  await click(page, "tbody tr:nth-child(2) a");
  await page.waitForFunction(() => location.pathname.startsWith("/lines/line-00"));
  await page.goBack();
  await page.waitForFunction(() => location.pathname === "/lines");
  await click(page, ".who > button");
  await click(page, "[role=menuitem]:last-child");
  await page.waitForSelector("input[name=password]");
});

test("a login that has ended leads back to the page it was on", async () => {
  const page = await visitor.logIn("/nodes?x=1");
  await shows(page, "1 alive");
  expect(page.url()).toBe(`${visitor.demo.address}/nodes?x=1`);
});

const PAGES = "today findings findings/round missing plant meters meters/line-001-m001 lines setup?line=line-001 billing alarms nodes commands import profiles reports schedules users configuration configuration/alarms.email audit settings";

test.each(PAGES.split(" "))("/%s is usable by everybody, in light and dark, and fits a phone", async (path) => {
  const page = await visitor.logIn(`/${path}`);
  await page.setViewport({ width: 1280, height: 800 });
  await isLoaded(page);
  await isUsable(page);
  await fitsPhone(page);
});

test.each(PAGES.split(" "))("/%s fits a phone in German, whose words are the longest", async (path) => {
  const page = await visitor.logIn(`/${path}`);
  await click(page, ".who > button");
  await click(page, "[role=menuitem][lang=de]");
  await page.waitForSelector("html[lang=de]");
  await isLoaded(page);
  await fitsPhone(page);
});

test("a German browser starts in German, and days are shown and typed in German", async () => {
  const page = await visitor.newPage();
  await page.evaluateOnNewDocument(() => Object.defineProperty(navigator, "language", { value: "de-AT" }));
  await page.goto(`${visitor.demo.address}/reports?from=2024-11-01&to=2024-11-30`);
  await shows(page, "Benutzername");
  await fill(page, "form", { username: USER, password: PASSWORD });
  await click(page, "button.main");
  const first = await page.waitForSelector(".report .value-box .in");
  expect(await first?.evaluate((field) => (field as HTMLInputElement).value)).toBe("01.11.2024");
  await first?.evaluate((field) => (field as HTMLInputElement).select());
  await first?.focus();
  await page.keyboard.type("2.11.2024\n");
  await page.waitForFunction(() => location.search.includes("from=2024-11-02"));
});

test("the login page is usable by everybody", async () => {
  const page = await visitor.newPage();
  await page.goto(visitor.demo.address);
  await page.waitForSelector("input[name=password]");
  await isUsable(page);
});

test("the language is switched at once, and stays when the page is loaded again", async () => {
  const page = await visitor.logIn("/lines");
  await shows(page, "Worst first");
  await click(page, ".who > button");
  await click(page, "[role=menuitem][lang=zh]");
  await shows(page, "异常优先");
  await page.reload();
  await shows(page, "异常优先");
  await page.waitForSelector("html[lang=zh-CN]");
});

test("what was selected stays while a page is stale, and nothing can be changed", async () => {
  const page = await visitor.logIn("/nodes");
  await shows(page, "Drain…");
  visitor.demo.node("SIGSTOP");
  await shows(page, "No connection");
  expect(await page.$eval("td .btn", (button) => button.getAttribute("aria-disabled"))).toBe("true");
  visitor.demo.node("SIGCONT");
  await page.waitForSelector(".note.late", { hidden: true });
});

test("the demo's link logs in although the browser cancels its first requests", async () => {
  const page = await visitor.newPage();
  await page.evaluateOnNewDocument(() => {
    const real = fetch;
    let cancelled = 0;
    window.fetch = (...request) => (request[0] === "/session" && cancelled++ < 2 ? Promise.reject(new TypeError("cancelled")) : real(...request));
  });
  await page.goto(visitor.demo.link);
  await page.waitForSelector(".top");
});
