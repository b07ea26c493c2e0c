import { expect, test } from "vitest";
import { ExportRowSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { header, lines } from "./readings";

test("a reading is written with exact decimals, and what the meter did not say is empty", () => {
  const slot = Date.parse("2026-12-17T00:00:00Z");
  const row = message(ExportRowSchema, { meter: "m1", slot, energyJoule: 7_200_001, powerMilliwatt: -5_000, supplyMilliCelsius: 65_120 });
  const [names = [], cells = []] = [header("Asia/Shanghai"), lines([row], "Asia/Shanghai")].map((line) => line.trimEnd().split(","));
  const cell = (name: string) => cells[names.indexOf(name)];
  expect([cell("energy [kWh]"), cell("power [kW]"), cell("supply_temp [degC]")]).toEqual(["2.0000003", "-0.005", "65.12"]);
  expect([cell("slot [UTC]"), cell("slot [Asia/Shanghai]")]).toEqual(["2026-12-17T00:00:00.000Z", "2026-12-17 08:00:00"]);
  expect(header("UTC").match(/UTC/g)).toHaveLength(2);
  expect([cell("volume [m3]"), cell("quality"), cell("read_at [UTC]")]).toEqual(["", "", ""]);
});

test("the quality flags are named in the last column", () => {
  expect(header("UTC").trimEnd()).toMatch(/,quality,missed,.*,labels,quality_words$/);
  expect(lines([message(ExportRowSchema, { meter: "m1", quality: 4096 })], "UTC").trimEnd()).toMatch(/,4096,.*,backfilled$/);
});
