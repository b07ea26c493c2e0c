// More lines than one page has.
import { beforeAll, expect, test } from "vitest";
import { isUsable, shows, textOf, visits } from "./visitor";

const visitor = visits();

beforeAll(() => {
  const rows = Array.from({ length: 120 }, (_, n) => `new-${n + 1},tcp://127.0.1.${n + 1}:1,Z,Harbour,${n + 1}\n`);
  visitor.demo.importLines(`name,endpoint,station,community,building\n${rows.join("")}`);
});

test("lines are sorted, paged and searched by the cluster, and the address says how", async () => {
  const page = await visitor.logIn("/lines?by=station");
  await shows(page, "1 to 50 of 123");
  await page.locator(".more a").click();
  await shows(page, "new-97");
  expect([new URL(page.url()).search, await textOf(page, "tbody a")]).toEqual(["?by=station&page=2", "new-48"]);
  await isUsable(page);

  await page.locator(".find-line").fill("harbour 7");
  await page.waitForFunction(() => document.querySelectorAll("tbody tr").length === 1);
  expect([new URL(page.url()).search, await textOf(page, "tbody a")]).toEqual(["?by=station&find=harbour+7", "new-7"]);
});

test("a line is shown at its address, also when it is on another page of the list", async () => {
  const page = await visitor.logIn("/lines/new-120?by=station");
  await shows(page, "tcp://127.0.1.120:1");
  expect(await textOf(page, "tbody")).not.toContain("new-120");
});
