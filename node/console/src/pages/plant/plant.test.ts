import { expect, test } from "vitest";
import { MeterSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { front } from "../../parts/front";
import { placesOf } from "../../parts/placeNames";

const meter = (name: string, unit: string, household: string) =>
  message(MeterSchema, { spec: { name }, labels: { unit, household } });

test("a house has its stairs beside each other, and the highest floor above", () => {
  const meters = [meter("a", "10", "101"), meter("b", "2", "2-102"), meter("c", "2", "2-1101"), meter("d", "2", "boiler")];
  const { stairs, others } = front([...meters, meter("e", "10", "101")], (meter) => meter.labels);
  expect(stairs.map((stair) => stair.unit)).toEqual(["2", "10"]);
  expect(stairs[0]?.floors.map(({ floor, flats }) => [floor, ...flats.map((flat) => flat?.name)])).toEqual([
    [11, "1101", undefined],
    [1, undefined, "102"],
  ]);
  expect(others.map((other) => other.spec?.name)).toEqual(["d", "e"]);
});

test("a place knows the places around it", () => {
  const around = placesOf("region=north,station=S1,building=12").map((place) => place.selector);
  expect(around).toEqual(["region=north", "region=north,station=S1", "region=north,station=S1,building=12"]);
});
