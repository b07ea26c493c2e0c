import { afterEach, expect, test } from "vitest";
import { language } from "../language/words";
import { findingText } from "./findings";

const stuck = {
  kind: "stuck-meter",
  parameters: { meter: "m1", counted: "0", usual: "28.4", unit: "kWh" },
  what: "meter m1 counts 0 kWh a day where 28.4 kWh are usual: water flows and cools, and no energy is counted",
  check: "",
  indication: "calculator",
};

afterEach(() => {
  language.value = "en";
});

test("the sentence and the advice follow the indication", () => {
  expect(findingText(stuck)).toEqual([`M${stuck.what.slice(1)}`, expect.stringContaining("check the calculator")]);
  language.value = "de";
  expect(findingText(stuck)).toEqual([expect.stringContaining("28,4 kWh: Wasser fließt"), expect.stringContaining("Rechenwerk")]);
});

test("without an indication they are those of the kind", () => {
  expect(findingText({ ...stuck, indication: "" })).toEqual([expect.stringMatching(/are usual$/), expect.stringContaining("home is empty")]);
});
