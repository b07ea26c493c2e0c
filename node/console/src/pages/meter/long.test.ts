import { expect, test } from "vitest";
import { SeriesStepSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { dailyMeans, dailyUse } from "./long";

const DAY = 86_400_000;
const KWH = 3_600_000;

const step = (day: number, readings: number, status: string, used?: number) =>
  message(SeriesStepSchema, {
    begin: day * DAY,
    end: (day + 1) * DAY,
    readings,
    counters: [{ quantity: "energy", value: 999 * KWH, unit: "J", used: used && used * KWH, status }],
    ranges: [{ quantity: "supply_temp", least: 1, mean: 50_000, most: 2 }],
  });

const STEPS = [step(1, 0, "measured", 2), step(2, 0, "estimated", 3), step(3, 24, "held"), step(4, 24, "measured", 7), step(5, 1, "")];

test("a day has the amount and the status that the cluster gives it, whatever its register shows", () => {
  const found = dailyUse(STEPS).map(({ from, amount, status }) => [from / DAY, amount, status]);
  expect(found).toEqual([[1, 2, "measured"], [2, 3, "estimated"], [3, 0, "held"], [4, 7, "measured"]]);
});

test("an estimated day is a gap in the readings, an imported one is not, and silence since the last day is", () => {
  const missed = (now: number, newest?: number) => dailyMeans(STEPS, now, newest).filter(({ missed }) => missed).map(({ slot }) => slot / DAY);
  expect(missed(6 * DAY)).toEqual([2]);
  expect(missed(9 * DAY)).toEqual([2, 6, 7, 8]);
  expect(missed(9 * DAY, 8.5 * DAY)).toEqual([2]);
});
