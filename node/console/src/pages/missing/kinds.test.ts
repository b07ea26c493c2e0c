import { expect, test } from "vitest";
import { SilenceSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { asked, canRead, keyOf, kindOf } from "./kinds";

const cause = (code: string, subject: string, parameters: Record<string, string>) =>
  message(SilenceSchema, { code, subject, parameters });

const line = cause("line-silent", "line S1", { line: "S1", reason: "connection-refused" });
const building = cause("building-silent", "building 3 S1", { station: "S1", community: "", building: "3", reason: "no-answer" });
const single = cause("meters-silent", "meters a, b", { meter: "a", reason: "no-answer" });
const broken = cause("meters-silent", "meters c, d", { meter: "c", reason: "bad-checksum" });

test("a cause is found by its subject, and single meters also after some of them were read", () => {
  const causes = [line, building, single, broken];
  expect(asked(causes, "line S1")).toBe(line);
  expect(asked(causes, "meters c, d")).toBe(broken);
  const later = [line, building, cause("meters-silent", "meters b", { meter: "b", reason: "no-answer" })];
  expect(asked(later, keyOf(single))).toBe(later[2]);
  expect(asked(later, keyOf(broken))).toBeUndefined();
});

test("answers that were heard and cannot be used are decoding, not silence", () => {
  expect([line, building, single, broken].map(kindOf)).toEqual(["lines", "buildings", "single", "decoding"]);
});

test("meters are asked again only where their line can be spoken on", () => {
  expect([line, building, single, broken].map(canRead)).toEqual([false, true, true, true]);
});

test("radio meters are never asked again", () => {
  const causes = ["not-heard", "no-key"].map((reason) => cause("meters-silent", "meters e, f", { meter: "e", reason }));
  expect(causes.map(canRead)).toEqual([false, false]);
});
