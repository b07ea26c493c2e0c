import { afterEach, expect, test } from "vitest";
import { language } from "../language/words";
import { missedName } from "./missed";
import { scheduleText } from "./schedules";

afterEach(() => {
  language.value = "en";
});

test("a Chinese page has no English in schedules and reasons", () => {
  language.value = "zh";
  expect(scheduleText("every 1h30m in season; monthly 1 00:00 within 2h priority high")).toBe(
    "每 1 小时 30 分钟，供暖季内；每月 1 日 00:00，时限 2 小时，高优先级",
  );
  expect(["no-answer", "line-down", "wrong-meter: 17 answered"].map(missedName)).toEqual(["无应答", "线路不通", "应答的是另一块表"]);
});

test("nor has a German one", () => {
  language.value = "de";
  expect(scheduleText("every 1h30m in season; monthly 1 00:00 within 2h priority high")).toBe(
    "alle 1 h 30 min in der Heizperiode; monatlich am 1. 00:00, Frist 2 h, hohe Priorität",
  );
  expect(["no-answer", "line-down"].map(missedName)).toEqual(["antwortet nicht", "Linie ausgefallen"]);
});
