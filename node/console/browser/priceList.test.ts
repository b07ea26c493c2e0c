// From a price list to an issued bill with a charge for capacity and a bonus.
import { expect, test } from "vitest";
import { answer, click, fill, isUsable, press, reads, send, visits } from "./visitor";

const visitor = visits();

const DAY = 86_400_000;
const NOVEMBER = Date.parse("2024-11-01T00:00Z");
const LIST = `name = "utility"
from = 2024-01-01
for = "building=Alder House"
currency = "EUR"
heat_price = 0.1

[[charge]]
name = "Connected load"
basis = "capacity"
per = "year"
twelfths = true
bands = [{ up_to = 10, price = 48 }, { amount = 120, price = 36 }]

[[charge]]
name = "Good cooling"
basis = "temperature-difference"
per = "year"
unit = "kWh"
constant = 0.86
reference = 33
bonus = { percent = 1 }
`;

test("a clerk tries a price list, enters a capacity, and issues a bill with a bonus", async () => {
  const { demo } = visitor;
  // 50 kWh and 1 m³ a day are a cooling of 43 K.
  const readings = ["meter,time,energy [kWh],volume [m3]"];
  const homes = ["region,station,community,building,unit,household,account,capacity"];
  for (const [index, flat] of ["1-101", "1-102", "1-201", "1-202"].entries()) {
    for (let day = -33; day <= 32; day++)
      readings.push(`line-001-m00${index + 1},${new Date(NOVEMBER + day * DAY).toISOString()},${5_000 + 50 * day},${300 + day}`);
    homes.push(`north,Harbour,Quay Road,Alder House,1,${flat},P-${index + 1},${index === 0 ? "" : 5}`);
  }
  for (const [kind, rows] of Object.entries({ readings, households: homes }))
    demo.hearth("billing", "import", kind, demo.file("file.csv", rows.join("\n")), "--reason", "previous system");
  demo.addUser("clara", "clerk");

  const page = await visitor.logIn("/billing?tab=tariffs", "clara");
  await press(page, "Add a price list…");
  await fill(page, "dialog", { list: LIST.replace("reference =", "referense =") });
  await send(page);
  await reads(page, "dialog [role=alert]", "line 20 of the price list");
  await fill(page, "dialog", { list: LIST });
  await send(page);
  await reads(page, "dialog [role=status]", "Would pay");
  await isUsable(page);
  await answer(page);
  await press(page, "Price list…");
  await page.waitForFunction(() => document.querySelector("textarea")?.value.includes("Connected load"));
  await press(page, "Cancel", "dialog");

  await press(page, "Residents", ".pages");
  await press(page, "Change…", 'tr:has(a[href$="1-101"])');
  await click(page, "dialog summary");
  await answer(page, { capacity: "15" });
  await reads(page, "tbody", "Capacity (kW): 15");

  await press(page, "Runs", ".pages");
  await press(page, "Draft a run…");
  await fill(page, "dialog", { at: "Alder House" });
  await press(page, "Alder House", ".place-search");
  await answer(page, { first: "2024-11-01", last: "2024-11-30" });
  await press(page, "Issue…");
  await answer(page);
  const { statements } = JSON.parse(demo.hearth("billing", "statements", "1", "-o", "json"));
  expect(statements[0].charges.map(({ amount }: { amount: string }) => amount)).toEqual(["150.00", "55.00", "-15.00"]);
  await page.goto(new URL(`/explain?run=1&statement=${statements[0].key}`, page.url()).href);
  await reads(page, "main", "Mean 43");
});
