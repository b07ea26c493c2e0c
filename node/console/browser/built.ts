// Shows a console that was just built in place of the one within hearth, which then need not be compiled again.
import { readFileSync } from "node:fs";
import { extname, join } from "node:path";
import type { Page } from "puppeteer-core";

const TYPES: Readonly<Record<string, string>> = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };
/** What the node answers itself. */
const OF_NODE = /^\/(session|resident)(\/|$)/;

export async function serveFrom(folder: string, page: Page): Promise<void> {
  await page.setRequestInterception(true);
  page.on("request", (request) => {
    const { pathname, protocol } = new URL(request.url());
    const isPage = request.isNavigationRequest() && protocol === "https:" && !OF_NODE.test(pathname);
    const file = isPage ? "index.html" : pathname;
    const contentType = TYPES[extname(file)];
    if (contentType) void request.respond({ contentType, body: readFileSync(join(folder, file)) });
    else void request.continue();
  });
}
