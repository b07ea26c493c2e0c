// What the present test has done, and when. Vitest says only that a test has timed out, not what it was waiting for.
import { existsSync, readFileSync } from "node:fs";
import type { Browser } from "puppeteer-core";

const EVENTS_SHOWN = 12;

let began = performance.now();
let events: string[] = [];

/** Begins the timeline of a test. */
export function begin(): void {
  began = performance.now();
  events = [];
}

/** Adds an event at the present time. */
export function note(event: string): void {
  const seconds = (performance.now() - began) / 1000;
  events.push(`${seconds.toFixed(1)} s ${event}`);
}

/** The share of the last minute in which some process of the machine waited for `resource`, as Linux reports it. */
function pressure(resource: string): string {
  const file = `/proc/pressure/${resource}`;
  const percent = existsSync(file) ? /avg60=(\S+)/.exec(readFileSync(file, "utf8"))?.[1] : undefined;
  return `${resource} ${percent ?? "?"} %`;
}

/** The last events, the calls that `browser` has not answered, and how busy the machine is. */
export function report(browser: Browser): string {
  const unanswered = browser.debugInfo.pendingProtocolErrors.map((error) => error.message.split(" ")[0]);
  return [
    `Last events: ${events.slice(-EVENTS_SHOWN).join(", ") || "none"}`,
    `Unanswered by the browser: ${unanswered.join(", ") || "nothing"}`,
    `Pressure: ${["cpu", "io", "memory"].map(pressure).join(", ")}`,
  ].join("\n");
}
