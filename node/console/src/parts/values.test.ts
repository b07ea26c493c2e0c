import { expect, onTestFinished, test } from "vitest";
import { language } from "../language/words";
import { detailText } from "./Values";

test("the values of a read have the language's separators, and other details stay as they are", () => {
  language.value = "de";
  onTestFinished(() => {
    language.value = "en";
  });
  expect(detailText("energy 6793 kWh, volume 171.277 m3 (mbus-generic)")).toBe("Energie 6.793\u00a0kWh, Volumen 171,277\u00a0m³ (mbus-generic)");
  expect(detailText("no answer from 10.0.0.1, gas 1.5 m3")).toBe("no answer from 10.0.0.1, gas 1.5 m3");
});
