import { expect, test } from "vitest";
import { lacksKey, outcomeOf } from "./outcomes";

test("a key is asked for only where it may help", () => {
  const outcomes = ["decoded", "clear", "no-key", "wrong-key", "bad-mac", "format-unknown", "clear-text", ""];
  expect(outcomes.filter((outcome) => lacksKey({ dialect: "mbus", outcome }))).toEqual(["no-key", "wrong-key", "bad-mac"]);
  expect(outcomes.filter((outcome) => lacksKey({ dialect: "lorawan", outcome }))).toEqual([]);
});

test("nothing is said about the encryption of a LoRaWAN device", () => {
  expect(["decoded", "clear"].map((outcome) => outcomeOf({ dialect: "lorawan", outcome }).text)).toEqual(["decoded", "decoded"]);
});

test("the outcome of a later release is shown by its code, and not as a success", () => {
  expect(outcomeOf({ dialect: "mbus", outcome: "jammed" })).toEqual({ kind: "miss", text: "jammed" });
});

test("a device that was registered after its last message is not said to need a model", () => {
  expect(["", "room"].map((meter) => outcomeOf({ dialect: "lorawan", outcome: "", meter }).text)).toEqual(["needs a model", "waits for the next one"]);
});
