// A tutorial of the manual, as its reader follows it. With PICTURES, which names a folder, the tutorial's pictures are taken too.
import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { Page } from "puppeteer-core";
import { expect } from "vitest";
import { type Demo, HEARTH } from "./demo";
import { isLoaded, press } from "./visitor";

export const PATIENCE_MS = 90_000;
const LINGER_MS = 75_000;

function manual(name: string): string {
  return readFileSync(new URL(`../../../docs/tutorials/${name}.md`, import.meta.url), "utf8");
}

/** The size of the town that a page tells its reader to start. */
export function townOf(name: string): string[] {
  return /make demo ARGS="(?:--nodes 1 )?(.*?)"/.exec(manual(name))?.[1]?.split(" ") ?? [];
}

export class Tutorial {
  private readonly text: string;
  /** The blocks of commands that have not been typed yet. The demo has been started. */
  private readonly blocks: string[];
  private readonly folder: string;

  private constructor(
    name: string,
    private readonly demo: Demo,
    readonly page: Page,
  ) {
    this.text = manual(name);
    this.blocks = this.text.split("\n\n").filter((paragraph) => paragraph.startsWith("    ") && !paragraph.includes("make demo"));
    this.folder = mkdtempSync(`${demo.folder}-reader-`);
  }

  /** Opens the demo's link. */
  static async begin(name: string, demo: Demo, page: Page): Promise<Tutorial> {
    await page.setViewport({ width: 1200, height: 920 });
    await page.goto(demo.link);
    await page.waitForSelector(".top");
    return new Tutorial(name, demo, page);
  }

  /** A text of the console, which the tutorial has to print in bold. */
  named(label: string): string {
    expect(this.text).toContain(`**${label}**`);
    return label;
  }

  /** Goes to a group of pages, or to `Group › Page`. */
  async open(path: string): Promise<void> {
    const [group = "", title] = this.named(path).split(" › ");
    await press(this.page, group, "nav.tabs");
    if (title) await press(this.page, title, "nav.pages");
  }

  async choose(label: string, within = "main"): Promise<void> {
    await press(this.page, this.named(label), within);
  }

  /** Types the tutorial's next block of commands into a shell, and returns what it prints. */
  type(): string {
    const { status, stdout, stderr } = this.shell(this.blocks.shift());
    expect(status, stderr).toBe(0);
    return stdout;
  }

  /** Types the next block again and again, whatever its exit code. */
  async typeUntil(printed: string): Promise<void> {
    const block = this.blocks.shift();
    await expect.poll(() => this.shell(block).stdout, { timeout: PATIENCE_MS, interval: 500 }).toContain(printed);
  }

  private shell(block: string | undefined): SpawnSyncReturns<string> {
    if (block === undefined) throw new Error("the tutorial has no more commands");
    const script = block.replaceAll("/tmp/town", this.demo.folder).replaceAll("https://NODE", this.demo.address);
    const env = { ...this.demo.environment, PATH: `${dirname(HEARTH)}:${process.env.PATH}`, no_proxy: "*" };
    return spawnSync("bash", ["-e", "-c", script], { cwd: this.folder, env, encoding: "utf8" });
  }

  get blocksLeft(): number {
    return this.blocks.length;
  }

  /** Takes as long as a reader would, so that the curves in pictures have some length. A test goes on at once. */
  async linger(): Promise<void> {
    if (process.env.PICTURES) await setTimeout(LINGER_MS);
  }

  async picture(name: string): Promise<void> {
    expect(this.text).toContain(`](../pictures/${name}.png)`);
    if (!process.env.PICTURES) return;
    await isLoaded(this.page);
    await this.page.evaluate(() => scrollTo(0, 0));
    await this.page.screenshot({ path: join(process.env.PICTURES, `${name}.png`) });
  }
}
