// A browser with somebody in front of it, at the console of a cluster of its own. For tests of pages:
//     const visitor = visits();
//     test("..", async () => { const page = await visitor.logIn("/commands"); .. });
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import puppeteer, { type Browser, type Page } from "puppeteer-core";
import { afterAll, afterEach, beforeAll, beforeEach, expect } from "vitest";
import { serveFrom } from "./built";
import { Demo, PASSWORD, USER } from "./demo";
import * as timeline from "./timeline";

const CHROMIUM = process.env.CHROMIUM ?? "/usr/bin/chromium";
/** The length to which the report of a failed test shortens a path. */
const PATH_CHARACTERS_SHOWN = 30;
const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

export interface Browsing<Cluster> {
  demo: Cluster;
  /** A browser of its own, with nobody logged in. */
  newPage(): Promise<Page>;
  /** Until the test ends, the browser may complain about this HTTP status. */
  allow(status: string): void;
}

export interface Visitor extends Browsing<Demo> {
  logIn(path: string, user?: string): Promise<Page>;
}

/** Starts both before the tests of a file, and stops them afterwards. What the browser complains about fails a test. */
export function browses<Cluster extends { stop(): Promise<void> }>(start: () => Promise<Cluster>): Browsing<Cluster> {
  let browser: Browser;
  let complaints: string[] = [];
  const allowed: string[] = [];
  const visitor = { allow: (status: string) => void allowed.push(status) } as Browsing<Cluster>;
  beforeAll(async () => {
    visitor.demo = await start();
    browser = await puppeteer.launch({ executablePath: CHROMIUM, acceptInsecureCerts: true, args: ["--no-sandbox", "--disable-background-networking"] });
  });
  afterAll(async () => {
    await browser?.close();
    await visitor.demo?.stop();
  });
  beforeEach(timeline.begin);
  afterEach(async ({ task }) => {
    const failure = task.result?.errors?.[0];
    if (failure) failure.message += `\n${timeline.report(browser)}`;
    const statuses = allowed.splice(0);
    const seen = complaints.filter((text) => !statuses.some((status) => text.includes(`status of ${status}`)));
    // An open page goes on asking, and would complain during the next test.
    const own = browser.browserContexts().filter((context) => context !== browser.defaultBrowserContext());
    await Promise.all(own.map((context) => context.close()));
    expect(seen).toEqual([]);
  });
  visitor.newPage = async () => {
    timeline.note("opens a page");
    const page = await (await browser.createBrowserContext()).newPage();
    page.on("framenavigated", (frame) => timeline.note(`is at ${URL.parse(frame.url())?.pathname.slice(0, PATH_CHARACTERS_SHOWN)}`));
    complaints = [];
    page.on("pageerror", (error) => complaints.push(String(error)));
    // The browser notes every refused request as an error, also those that show whether somebody is logged in. It also cancels
    // requests of its own accord if it thinks that the machine's network has changed.
    page.on("console", (message) => message.type() === "error" && !/401|ERR_NETWORK_CHANGED/.test(message.text()) && complaints.push(message.text()));
    if (process.env.CONSOLE_DIST) await serveFrom(process.env.CONSOLE_DIST, page);
    // Colours that are just changing are not judged.
    await page.emulateMediaFeatures([{ name: "prefers-reduced-motion", value: "reduce" }]);
    return page;
  };
  return visitor;
}

/** At the console of a demo. */
export function visits(script?: string, settings?: string, size?: readonly string[]): Visitor {
  const visitor = browses(() => Demo.start(script, settings, size)) as Visitor;
  visitor.logIn = async (path, user = USER) => {
    const page = await visitor.newPage();
    await page.goto(visitor.demo.address + path);
    await page.locator("input[name=username]").fill(user);
    await page.locator("input[name=password]").fill(PASSWORD);
    await click(page, "button.main");
    await page.waitForSelector(".top");
    return page;
  };
  return visitor;
}

/** Where the text does not come, the error says what is there instead. */
export async function shows(page: Page, text: string): Promise<void> {
  await page.waitForSelector(`::-p-text(${text})`).catch(async (cause: unknown) => {
    const seen = await page.evaluate(() => document.body.innerText);
    throw new Error(`"${text}" is not shown, but:\n${seen}`, { cause });
  });
}

/** Waits until the page shows real data: what is still on its way is grey and inert. */
export async function isLoaded(page: Page): Promise<void> {
  await page.waitForFunction(() => document.querySelector("main h1") && !document.querySelector("main [inert]"));
}

/** Fills fields by their names. */
export async function fill(page: Page, within: string, fields: Record<string, string>): Promise<void> {
  for (const [name, value] of Object.entries(fields)) {
    // In one step: puppeteer empties a field without an event, so the page may put the old text back before it types.
    await (await page.waitForSelector(`${within} [name=${name}]`))?.evaluate((field, value) => {
      (field as HTMLInputElement).value = value;
      for (const event of ["input", "change"]) field.dispatchEvent(new Event(event, { bubbles: true }));
    }, value);
  }
}

/** Fills the fields of the open dialog, and sends it. */
export async function send(page: Page, fields: Record<string, string> = {}): Promise<void> {
  await page.waitForSelector("dialog form");
  await fill(page, "dialog", fields);
  await click(page, "dialog .row.end :is(.main, .risk)");
}

/** The same, and waits until it has closed. */
export async function answer(page: Page, fields: Record<string, string> = {}): Promise<void> {
  await send(page, fields);
  await page.waitForSelector("dialog", { hidden: true }).catch(async (cause: unknown) => {
    throw new Error(await textOf(page, "dialog"), { cause });
  });
}

/** Finds and clicks in one step: answers that arrive between two steps move the button from under the pointer. */
export async function click(page: Page, selector: string): Promise<void> {
  const hit = (found: Element) => {
    found.scrollIntoView({ block: "center", inline: "center" });
    const { x, y, width, height } = found.getClientRects()[0] ?? new DOMRect();
    // The locator tries again.
    if (found.closest("[inert], :disabled")) throw new Error("disabled");
    if (!found.contains(document.elementFromPoint(x + width / 2, y + height / 2))) throw new Error("hidden or covered");
    (found as HTMLElement).focus();
    found.dispatchEvent(new MouseEvent("click", { bubbles: true, cancelable: true }));
  };
  try {
    await page.locator(selector).map(hit).wait();
    timeline.note(`has clicked ${/::-p-text\((.*)\)$/.exec(selector)?.[1] ?? selector}`);
  } catch (cause) {
    throw new Error(`${selector} is missing, disabled or covered`, { cause });
  }
}

/** Clicks the link or the button with this text. */
export async function press(page: Page, text: string, within = "main"): Promise<void> {
  await click(page, `${within} :is(a, button):not([inert] *, :disabled, [aria-disabled])::-p-text(${text})`);
}

/** Waits for a text, which may go over several elements. Where it does not come, the error says what is there instead. */
export async function reads(page: Page, selector: string, text: string): Promise<void> {
  const found = () => page.$$eval(`${selector}:not([inert] *)`, (parts) => parts.map((part) => part.textContent.replaceAll("\u00a0", " ")).join("\n"));
  await expect.poll(found, { timeout: 20_000 }).toContain(text);
}

/** A ZIP file with a sheet in it. */
export const WORKBOOK = /^PK.*xl\/worksheets\/sheet1\.xml/s;

/** The file that the page gives to the user when a button is pressed. */
export async function downloaded(page: Page, button: string, within: string): Promise<string> {
  const caught = await page.evaluateHandle(() => ({
    text: new Promise<string>((resolve) => {
      URL.createObjectURL = (file) => {
        resolve((file as Blob).text());
        return "";
      };
      HTMLAnchorElement.prototype.click = () => {};
    }),
  }));
  await press(page, button, within);
  return caught.evaluate(({ text }) => text);
}

export async function fitsPhone(page: Page): Promise<void> {
  await page.setViewport({ width: 390, height: 800 });
  await page.waitForFunction(() => document.documentElement.scrollWidth <= innerWidth);
}

/** Waits until all of an element can be seen, between the bars at the top and at the bottom of a phone. */
export async function isInView(page: Page, selector: string): Promise<void> {
  const isSeen = (part: Element) => {
    const { left, top, bottom, width } = part.getBoundingClientRect();
    return [top + 1, bottom - 1].every((y) => part.contains(document.elementFromPoint(left + width / 2, y)));
  };
  await page.waitForSelector(selector);
  await expect.poll(() => page.$eval(selector, isSeen), { message: `${selector} is out of view` }).toBe(true);
}

export const textOf = (page: Page, selector = "main"): Promise<string> => page.$eval(selector, (part) => part.textContent);

/** Everybody can use what is on the page now, in light and dark. */
export async function isUsable(page: Page): Promise<void> {
  timeline.note("checks accessibility");
  // The page's own rules forbid it to run foreign scripts; the debugger may.
  await page.evaluate(AXE);
  for (const theme of ["light", "dark"]) {
    await page.evaluate((theme) => (document.documentElement.dataset.theme = theme), theme);
    const found = (await page.evaluate("axe.run()")) as { violations: { help: string; nodes: { html: string }[] }[] };
    expect(found.violations.map(({ help, nodes }) => `${help}: ${nodes.map((node) => node.html).join("  ")}`)).toEqual([]);
  }
}
