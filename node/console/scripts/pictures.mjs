// Takes the manual's pictures of the console. docs/pictures/take calls it with the link that `hearth demo` prints, and a directory.
import { join } from "node:path";
import puppeteer from "puppeteer-core";

const [link, directory] = process.argv.slice(2);
const browser = await puppeteer.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  acceptInsecureCerts: true,
  args: ["--no-sandbox", "--disable-background-networking", "--lang=en-GB"],
});
const page = await browser.newPage();

/** `last` is what comes last on the page. */
async function take(name, height, last) {
  await page.setViewport({ width: 1440, height });
  await page.waitForSelector(`${last}:not([inert] *)`);
  await page.mouse.move(0, 0);
  await page.evaluate(() => scrollTo(0, 0));
  await page.screenshot({ path: join(directory, name) });
}

try {
  await page.goto(link);
  await page.waitForSelector(".figures");
  await page.waitForSelector(".needs[aria-busy=false]");
  await page.waitForSelector(".problems li", { hidden: true });
  await page.waitForSelector(".now-curves:not(.waiting)");
  await take("console.png", 1000, ".findings");
  await page.locator(".findings a::-p-text(Low ΔT)").click();
  await page.waitForSelector("aside ::-p-text(Compare with neighbours)");
  await take("finding.png", 840, ".day-charts .marked");
  await page.goto(
    new URL(`/plant?${new URLSearchParams({ show: "heat", place: "region=north,station=Harbour,community=Quay Road,building=Alder House" })}`, link).href,
  );
  await take("heat.png", 1205, ".as-dots");
} finally {
  await browser.close();
}
