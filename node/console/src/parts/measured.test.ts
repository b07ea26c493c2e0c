import { expect, test } from "vitest";
import { inUnit, type Quantity, unitOf } from "./measured";

test.each<[Quantity, number, string]>([
  ["allocator_units", 131_000, "131"],
  ["due_allocator_units", 1_026_500, "1026.5"],
  ["room_temp", 21_350, "21.35 °C"],
  ["humidity", 45_500, "45.5 %"],
  ["valve_percent", 40, "40 %"],
  ["due_energy", 7_200_000, "2 kWh"],
  ["due_cooling_energy", 3_600_000, "1 kWh"],
  ["due_volume", 1_500_000, "1.5 m³"],
])("%s of %i is shown as %s", (quantity, value, shown) => {
  expect(`${inUnit(value, quantity)} ${unitOf(quantity)}`.trim()).toBe(shown);
});
