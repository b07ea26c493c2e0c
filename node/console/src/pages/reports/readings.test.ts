import { expect, test, vi } from "vitest";
import { api } from "../../api/client";
import { type ExportPart, ExportRowSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { exported, header, lines, ROWS_MAX } from "./readings";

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

test("the quality flags are named in the column after the labels", () => {
  expect(header("UTC").trimEnd()).toMatch(/,quality,missed,.*,labels,quality_words,/);
  expect(lines([message(ExportRowSchema, { meter: "m1", quality: 4096 })], "UTC").trimEnd()).toMatch(/,4096,.*,backfilled,/);
});

function exportOf(...parts: Partial<ExportPart>[]) {
  vi.spyOn(api.readings, "export").mockImplementationOnce(async function* () {
    for (const part of parts) yield { about: 0, lowEstimate: 0, rows: [], ...part } as ExportPart;
  });
  return exported({ from: 1, to: 2, selector: "", missed: false }, "UTC", () => {}, new AbortController().signal);
}

test("a short period of a large history is saved, though the rough estimate counts all of that", async () => {
  const rows = [message(ExportRowSchema, { meter: "m1" })];
  expect(await exportOf({ about: 9 * ROWS_MAX }, { about: 9 * ROWS_MAX, lowEstimate: 1, rows }, { total: 1 })).toMatchObject({ rows: 1 });
});

test("too many rows are refused by the low estimate, or else when they have come", async () => {
  expect(await exportOf({ about: 9 * ROWS_MAX, lowEstimate: 2 * ROWS_MAX })).toEqual({ tooMany: 2 * ROWS_MAX });
  expect(await exportOf({ rows: new Array(ROWS_MAX + 1) })).toEqual({ tooMany: ROWS_MAX + 1 });
});
