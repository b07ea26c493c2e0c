// A node fails while somebody looks at the console.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { HEARTH } from "./demo";
import { press, reads, send, shows, visits } from "./visitor";

const visitor = visits("await nodes 3 voters\nawait polling\npause 10s\nkill node 3\npause 10m\n");

test("the printed address logs in, and a killed node is seen to be dead and to lose its lines", async () => {
  const page = await visitor.newPage();
  await page.goto(visitor.demo.link);
  await page.waitForSelector(".top");
  expect(new URL(page.url()).hash).toBe("");
  await page.goto(`${visitor.demo.address}/nodes`);
  await shows(page, "2 of 3 alive");
  await page.waitForFunction(() => {
    const rows = Array.from(document.querySelectorAll("tbody tr"), (row) => row.textContent);
    return rows.some((row) => row.includes("node-3") && row.includes("dead"));
  });
  await page.goto(`${visitor.demo.address}/lines`);
  await page.waitForSelector("tbody tr:nth-child(3)");
  await page.waitForFunction(() => !document.querySelector("tbody")!.textContent.includes("node-3"));
});

test("it returns without its spool, and an admin acknowledges the loss", async () => {
  const folder = join(visitor.demo.folder, "node-3");
  for (const name of ["spool.redb", "high-water-mark"]) rmSync(join(folder, "data", name));
  const node = spawn(HEARTH, ["serve", "--config", join(folder, "config.toml")], { stdio: "ignore" });
  onTestFinished(async () => {
    if (node.kill("SIGKILL")) await once(node, "close");
  });
  const page = await visitor.logIn("/");
  await reads(page, ".problems", "an unknown number of records is lost");
  await press(page, "Acknowledge the loss…");
  await send(page, { reason: "the disk was replaced" });
  await page.waitForSelector(".problems li::-p-text(spool of node 3)", { hidden: true });
});
