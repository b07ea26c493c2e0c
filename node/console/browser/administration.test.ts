// What an administrator does in the console: lists, tokens. A real browser, a real cluster.
import { rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ElementHandle, Page } from "puppeteer-core";
import { expect, test } from "vitest";
import { answer, click, fill, isUsable, press, reads, send, shows, visits } from "./visitor";

const visitor = visits();

async function choose(page: Page, file: string) {
  const input = (await page.waitForSelector("input[type=file]")) as ElementHandle<HTMLInputElement>;
  await input.uploadFile(file);
}

test("a list is compared, mended and imported, and the audit knows why", async () => {
  const file = join(tmpdir(), `hearth-list-${process.pid}.csv`);
  writeFileSync(file, "name;household\nline-001-m001;7A\nline-001-m002;7B\nno-such-meter;7C\n");
  const page = await visitor.logIn("/import");
  await choose(page, file);
  await shows(page, "Fix this row here");
  rmSync(file);
  await click(page, "::-p-text(Skip row)");
  // Until the rows are compared again, a disabled button with the same text stands in its place.
  await click(page, "button:enabled::-p-text(Apply 2 changes)");
  await page.locator("dialog input").fill("new numbers on the doors");
  await click(page, "dialog .btn.main");
  await shows(page, "is imported");
  expect(visitor.demo.hearth("meter", "show", "line-001-m002")).toContain("7B");
  await page.goto(`${visitor.demo.address}/audit`);
  await shows(page, "new numbers on the doors");
});

test("a list with unknown headings, a title and totals is mapped, corrected and imported", async () => {
  const file = join(tmpdir(), `hearth-mapped-${process.pid}.csv`);
  writeFileSync(file, "一号站热表\n序号,设备,户号\n1,line-001-m003,4月1日\n合计,1,\n");
  const page = await visitor.logIn("/import");
  await choose(page, file);
  await shows(page, "has no column name");
  rmSync(file);
  await page.select('select[aria-label="Column of 设备"]', "name");
  await shows(page, "is a date that a spreadsheet has made");
  await shows(page, "rows with totals or notes are ignored");
  await isUsable(page);
  await page.locator(".import-cell").fill("4-1");
  await page.keyboard.press("Tab");
  await page.waitForSelector(".import-cell", { hidden: true });
  await click(page, "::-p-text(Apply 1 change)");
  await click(page, "dialog .btn.main");
  await shows(page, "is imported");
  expect(visitor.demo.hearth("meter", "show", "line-001-m003")).toContain("4-1");
});

test("a workbook of the command line is the same as what is there", async () => {
  const file = join(tmpdir(), `hearth-list-${process.pid}.xlsx`);
  visitor.demo.hearth("meter", "export", file);
  const page = await visitor.logIn("/import");
  await choose(page, file);
  await shows(page, "The file matches the current data");
  rmSync(file);
  expect(await page.$eval(".tally > :last-child b", (count) => count.textContent)).toBe("12");
});

test("a token is shown once, works, and is refused after it was removed", async () => {
  const page = await visitor.logIn("/users/dispatcher");
  await click(page, "::-p-text(New token…)");
  await page.locator("dialog input[required]").fill("monitoring");
  await click(page, "dialog .btn.main");
  const token = await (await page.waitForSelector(".made-token code"))?.evaluate((code) => code.textContent);
  const status = () =>
    page.evaluate(async (token) => (await fetch("/metrics", { credentials: "omit", headers: { authorization: `Bearer ${token}` } })).status, token);
  expect(await status()).toBe(200);
  await click(page, "::-p-text(I have saved it)");
  await page.waitForSelector(".made-token", { hidden: true });
  await click(page, "tr ::-p-text(Remove…)");
  await click(page, "dialog .btn.risk");
  await page.waitForSelector("dialog", { hidden: true });
  await expect.poll(status, { timeout: 5_000 }).toBe(401);
});

test("what the cluster says of a file, of a row, of a missing meter and in the audit log is shown in Chinese", async () => {
  const file = join(tmpdir(), `hearth-chinese-${process.pid}.csv`);
  writeFileSync(file, "name,address,colour\nline-001-m001,no address,red\n");
  const page = await visitor.logIn("/import");
  await click(page, ".who > button");
  await click(page, "[role=menuitem][lang=zh]");
  await page.waitForSelector("html[lang=zh-CN]");
  await choose(page, file);
  await shows(page, "已忽略的列");
  await shows(page, "“no address”无效");
  rmSync(file);
  await page.goto(`${visitor.demo.address}/meters/nobody`);
  await shows(page, "热表 nobody 不存在");
  await page.goto(`${visitor.demo.address}/audit`);
  await shows(page, "设置用户 dispatcher");
});

test("an outlet shows its secret once, says why it fails, and delivers once its URL is corrected", async () => {
  const signatures: unknown[] = [];
  const receiver = createServer((request, response) => {
    if (request.url === "/right") signatures.push(request.headers["hearth-signature"]);
    request.resume().on("end", () => response.writeHead(request.url === "/right" ? 200 : 404).end("a detail of the receiver"));
  });
  await new Promise<void>((listening) => receiver.listen(0, "127.0.0.1", listening));
  const origin = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
  const page = await visitor.logIn("/outlets");
  await press(page, "Add an outlet");
  await send(page, { name: "erp", url: "erp.example.com", start: "oldest" });
  await shows(page, "URL is none of");
  await isUsable(page);
  await answer(page, { url: `${origin}/wrong` });
  const secret = (await (await page.waitForSelector(".outlet-secret code"))?.evaluate((code) => code.textContent)) ?? "";
  expect(secret).toHaveLength(64);
  await reads(page, ".outlets", "the receiver answers 404 Not Found");
  await isUsable(page);
  await press(page, "I have saved it");
  await press(page, "Change…");
  await answer(page, { url: `${origin}/right` });
  await reads(page, ".outlets", "Last delivery");
  expect(signatures[0]).toMatch(/^sha256=/);
  expect(await page.content()).not.toMatch(new RegExp(`${secret}|/right|a detail`));
  await press(page, "Remove…");
  await answer(page);
  await shows(page, "There is no outlet yet");
  receiver.closeAllConnections();
  receiver.close();
});

test("a channel and a retention are set and tested, a wrong value and a colleague's change are refused, and no secret comes back", async () => {
  const tokens: unknown[] = [];
  const receiver = createServer((request, response) => {
    tokens.push(request.headers.authorization);
    request.resume().on("end", () => response.end());
  });
  await new Promise<void>((listening) => receiver.listen(0, "127.0.0.1", listening));
  const page = await visitor.logIn("/configuration");
  await press(page, "Alarms to a chat");
  await fill(page, "main", { url: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/s3cret`, token_file: "s3cret" });
  await press(page, "Save");
  await answer(page);
  await shows(page, "It is set, and cannot be shown");
  await press(page, "Test");
  await shows(page, "The test has succeeded");
  expect(tokens).toContain("Bearer s3cret");
  expect(await page.content()).not.toContain("s3cret");
  await press(page, "Return to the defaults");
  await answer(page);
  receiver.close();

  await page.goto(`${visitor.demo.address}/configuration/mysql`);
  await fill(page, "main", { retention: "long" });
  await press(page, "Save");
  await shows(page, "is no duration");
  await fill(page, "main", { retention: "10y" });
  visitor.demo.hearth("config", "set", "mysql.retention=20y");
  await press(page, "Save");
  await shows(page, "after you opened it");
  page.once("dialog", (question) => question.accept());
  await page.reload();
  await fill(page, "main", { retention: "30y" });
  await press(page, "Save");
  await reads(page, "dialog", "20y → 30y");
  await answer(page);
  expect(visitor.demo.hearth("config", "get", "mysql.retention").trim()).toBe("30y");
});

test("a certificate for lines and outlets is added, and a file that is none is refused", async () => {
  const page = await visitor.logIn("/configuration/certificates");
  await choose(page, visitor.demo.file("notes.pem", "no certificate"));
  await reads(page, "main [role=alert]", "certificates./notes.pem");
  await choose(page, visitor.demo.ofNode("data/certificates/authorities.pem"));
  await reads(page, "dialog", "certificates./authorities.pem");
  await answer(page);
  await shows(page, "It is set, and cannot be shown");
  await isUsable(page);
  expect(visitor.demo.hearth("config", "get", "certificates./authorities.pem").trim()).toBe("(set)");
});
