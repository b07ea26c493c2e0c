import { afterEach, expect, test } from "vitest";
import { speak } from "../language/words";
import { alarmText } from "./alarms";
import { remarkText } from "./bills";
import { causeStep, causeTitle } from "./causes";
import * as generated from "./generated/catalogue";
import { problemText } from "./problems";
import { rowText } from "./rows";
import { remedy, say } from "./say";
import type { Parameters, Table } from "./table";

const { FINDING_LABELS: _, ...tables } = generated;

const { ACTS, ROWS, TELEGRAMS } = tables;

const text = (table: Table, code: string, parameters: Parameters = {}) => say(table, { code, parameters });
const trouble = (code: string, parameters: Parameters) => ({ code, parameters, what: "what", remedy: "remedy" });

afterEach(() => speak("en"));

test.each(Object.entries(tables))("each code in %s is said in Chinese and German with its parameters filled in", (_, table) => {
  const parameters = new Proxy<Parameters>({}, { get: () => "2" });
  expect(Object.keys(table).length).toBeGreaterThan(2);
  for (const language of ["zh", "de"] as const) {
    speak(language);
    for (const code of Object.keys(table)) {
      expect(say(table, { code, parameters }), code).toMatch(/^[^{}]+$/);
      expect(remedy(table, { code, parameters }) ?? "", code).not.toMatch(/[{}]/);
    }
  }
});

test("days, moments and decimals within a sentence have the form of the language, in English too", () => {
  const spaced = (code: string, parameters: Parameters) => text(ACTS, code, parameters)?.replaceAll("\u00a0", " ");
  const reading = { meter: "1.5", counter: "energy", value: "1234.5 kWh", time: "2026-11-01 14:30:00 +01:00" };
  expect(spaced("reading-entered", reading)).toBe("enter reading of meter 1.5: energy 1,234.5 kWh at 1 Nov 2026 13:30");
  speak("de");
  expect(spaced("reading-entered", reading)).toBe("Ablesung für Zähler 1.5 erfassen: Energie 1.234,5 kWh am 01.11.2026 13:30");
  expect(["1", "1200"].map((lines) => spaced("lines-imported", { lines, changes: "a: new" }))).toEqual([
    "1 Linie importieren: a: neu",
    "1.200 Linien importieren: a: neu",
  ]);
});

test("words within a sentence are said in Chinese, and names stay", () => {
  speak("zh");
  expect(text(ACTS, "command-submitted", { action: "valve-close", meter: "line" })).toBe("关阀：热表 line");
  expect(text(ACTS, "meter-removed", { meter: "{meter} $&" })).toBe("删除热表 {meter} $&");
  expect(text(TELEGRAMS, "value-is", { value: "energy 12 kWh" })).toBe("数值：热量 12 kWh");
  const set = { user: "li", before: "new", after: "viewer for everything" };
  expect(text(ACTS, "user-set", set)).toBe("设置用户 li：新建 → viewer，全部区域");
  const changes = 'l1: baud "2400" -> "9600"; new: new; and 5 more';
  const changed = '导入 7 条线路：l1: baud "2400" → "9600"; new：新建；另有 5 项';
  expect(text(ACTS, "lines-imported", { lines: "7", changes })).toBe(changed);
  const cron = { text: "cron 0", field: "day of week", found: "", first: "0", last: "7" };
  expect(text(ROWS, "schedule-cron", cron)).toContain("星期“”无效，应为 0 至 7");
  expect(text(ACTS, "")).toBeUndefined();
  speak("en");
  expect(text(ACTS, "logged-in")).toBeUndefined();
});

test("a problem is worded by the values of its parameters, and numbers are formatted", () => {
  expect(problemText(trouble("node-dead", { name: "b", lines: "0" }))).toEqual(["What", "Remedy"]);
  speak("zh");
  const dead = (lines: string) => problemText(trouble("node-dead", { name: "b", lines }));
  expect(dead("0")).toEqual(["节点 b 已停止，线路已移走", "重新启动；若不再使用，请将其移除"]);
  expect(dead("7")[0]).toBe("节点 b 已停止，仍占有 7 条线路");
  expect(problemText(trouble("clock-off", { name: "b", offset_ms: "-2540" }))[0]).toBe("节点 b 的时钟相差 -2.5 秒");
  expect(problemText(trouble("line-overloaded", { line: "l", permille: "1280" }))[0]).toContain("128 %");
  const flagged = { error: "low-battery", line: "", lines: "3", meters: "9", meter: "m" };
  expect(alarmText(trouble("meters-report-error", flagged))[0]).toBe("3 条线路上 9 块热表（例如 m）：电池电量低");
  expect(problemText(trouble("of-a-later-release", {}))).toEqual(["What", "Remedy"]);
});

test("a cause has a title and a first step by its reason, in English and Chinese", () => {
  const silent = (meters: string, reason: string) => trouble("meters-silent", { meter: "m1", meters, reason });
  expect(causeTitle(silent("1", "late-answer"), "")).toBe("Meter m1 answers too late");
  expect(causeStep(silent("1", "late-answer"), "")).toBe("Raise extra_answer_ms of its line");
  expect(causeTitle(silent("1", "new"), "")).toBe("Meter m1 is silent (new)");
  expect(causeTitle(trouble("building-silent", { station: "S1", community: "", building: "3" }), "")).toBe("S1 3 is silent");
  speak("zh");
  expect(causeTitle(silent("4", "no-answer"), "")).toBe("个别热表无应答");
  expect(causeStep(silent("4", "collision"), "")).toBe("查看报文：多为电缆受干扰");
});

test("what is wrong with a row is said in the language of the page, and in English where its code is not known", () => {
  const fault = { message: "line l9 does not exist: import lines first", code: "line-missing", parameters: { line: "l9" } };
  expect(rowText(fault)).toBe(fault.message);
  speak("zh");
  expect(rowText(fault)).toBe("线路 l9 不存在，请先导入线路");
  expect(rowText({ ...fault, code: "of-a-later-release" })).toBe(fault.message);
});

test("a held row names its finding as the Findings page does", () => {
  const remark = (kind: string) => remarkText({ code: "finding-open", parameters: { kind, day: "2026-12-22" }, text: "" });
  expect(remark("stuck-meter")).toBe("the finding “Stuck meter” is open since 22\u00a0Dec\u00a02026");
  speak("de");
  expect(remark("stuck-meter")).toBe("der Befund „Zähler steht“ ist seit 22.12.2026 offen");
  expect(remark("of-a-later-release")).toContain("of-a-later-release");
});
