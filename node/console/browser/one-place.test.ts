// Three running nodes are changed from the console alone, and an empty fourth takes over their work.
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import type { Page } from "puppeteer-core";
import { afterAll, expect, test } from "vitest";
import { HEARTH } from "./demo";
import { answer, click, fill, press, reads, send, shows, textOf, visits } from "./visitor";

const SIZE = ["--lines", "3", "--meters", "9", "--serial", "0", "--dialin", "0", "--interval-s", "10", "--history-days", "0"];
let fourth: ChildProcess | undefined;
// This runs after the demo has stopped, which waits for the spool of every node.
afterAll(async () => {
  if (fourth?.kill("SIGKILL")) await once(fourth, "close");
});
const visitor = visits("await nodes 3 voters\nawait polling\npause 10m\n", "", SIZE);
const FOUNDERS = ["node-1", "node-2", "node-3"];
const METER = "line-001-m001";
const SLOT_MS = 10_000;
/** In place of the built-in profile, it doubles the energy. */
const DOUBLING = readFileSync(new URL("../../../chaos/src/suite/double.toml", import.meta.url), "utf8").replace('"double"', '"mbus-generic"');
const WAIT = { timeout: 90_000, interval: 1_000 };

interface Reading {
  slot: number;
  node: number;
  values: { quantity: string; value: number }[];
}

const json = (...args: string[]) => JSON.parse(visitor.demo.hearth(...args, "-o", "json"));

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

async function configure(page: Page, section: string, fields: Record<string, string>): Promise<void> {
  await page.goto(`${visitor.demo.address}/configuration`);
  await press(page, section);
  await fill(page, "main", fields);
  await press(page, "Save");
  await answer(page);
  await shows(page, "Saved.");
}

/** Returns the readings of a meter from the slot `from` on, the oldest first. */
function readings(meter: string, from: number): Reading[] {
  const all: Reading[] = json("reading", "list", meter).readings;
  return all.filter(({ slot }) => slot >= from).toSorted((one, other) => one.slot - other.slot);
}

const energyOf = (reading?: Reading): number => Number(reading?.values.find(({ quantity }) => quantity === "energy")?.value);

const starts = (): number[] =>
  json("node", "list")
    .nodes.filter(({ name }: { name: string }) => FOUNDERS.includes(name))
    .map(({ report }: { report: { started_at: number } }) => report.started_at);

/** Runs the command that the console shows, on a machine that has only a name and a port. */
async function joinEmptyNode(page: Page): Promise<void> {
  await page.goto(`${visitor.demo.address}/nodes`);
  await press(page, "Add a node");
  await reads(page, ".add", "hearth join");
  const [, token = "", peers = ""] = /TOKEN=(\S+) .*--peer (\S+)/.exec(await textOf(page, ".add code")) ?? [];
  const config = visitor.demo.file("hearth.toml", `[node]\nname = "node-4"\nlisten = "127.0.0.1:${await freePort()}"\n`);
  execFileSync(HEARTH, ["join", "--config", config, "--peer", peers], { env: { ...visitor.demo.environment, HEARTH_JOIN_TOKEN: token } });
  fourth = spawn(HEARTH, ["serve", "--config", config], { env: visitor.demo.environment, stdio: "ignore" });
  await shows(page, "4 alive.");
}

test("a profile, the mail server, a retention and a DTU port change while meters are read, and hold on a node that joins empty", async () => {
  const meters: string[] = json("meter", "list").meters.map(({ name }: { name: string }) => name);
  const page = await visitor.logIn("/nodes");
  await shows(page, "3 alive.");
  const from = Math.ceil(Date.now() / SLOT_MS) * SLOT_MS;
  await expect.poll(() => readings(METER, from).length, WAIT).toBeGreaterThan(0);
  const startsBefore = starts();

  await page.goto(`${visitor.demo.address}/profiles`);
  await fill(page, "main", { profile: DOUBLING });
  await press(page, "Save…");
  await send(page);
  await press(page, "Cancel", "dialog:has([name=first])");
  const doubledFrom = Date.now();
  const port = await freePort();
  await configure(page, "Mail to residents", { server: `127.0.0.1:${await freePort()}`, from: "heat@example.com" });
  await configure(page, "Retention of readings", { retention: "10y" });
  await configure(page, "New DTU port", { listen: `127.0.0.1:${port}`, nodes: "node-4", register: "{id:8d}" });

  await joinEmptyNode(page);
  for (const name of FOUNDERS) {
    await click(page, `::-p-xpath(//tr[contains(., "${name}")]//button[contains(., "Drain")])`);
    await answer(page);
  }
  const isReadByFourth = (meter: string) => readings(meter, from).at(-1)?.node === 4;
  await expect.poll(() => meters.every(isReadByFourth), WAIT).toBe(true);

  for (const meter of meters) {
    const slots = readings(meter, from).map(({ slot }) => slot);
    expect(slots, meter).toEqual(slots.map((_, place) => from + place * SLOT_MS));
  }
  const before = energyOf(readings(METER, from)[0]);
  const factors = readings(METER, doubledFrom).map((reading) => Math.round(energyOf(reading) / before));
  expect(new Set(factors)).toEqual(new Set([2]));
  const unit = connect(port, "127.0.0.1");
  await once(unit, "connect");
  unit.destroy();
  expect(starts()).toEqual(startsBefore);
  expect(startsBefore.filter(Boolean)).toHaveLength(FOUNDERS.length);
}, 300_000);
