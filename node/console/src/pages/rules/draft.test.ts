import { expect, test } from "vitest";
import { AlarmRuleSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { draftOf, requestOf } from "./draft";

test.each([0, 1_500, 90_000, 1_800_000, 7_200_000])("a rule of %i ms comes out of its form as it went in", (durationMs) => {
  const rule = { name: "hot", selector: "station=S1", quantity: "return_temp", above: "60", clearsAt: "57.5", durationMs, severity: "critical" };
  const flags = { inSeason: true, whileFlowing: false };
  expect(requestOf(draftOf(message(AlarmRuleSchema, { ...rule, ...flags })))).toEqual({ ...rule, ...flags });
});
