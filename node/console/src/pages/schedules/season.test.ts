import { expect, test } from "vitest";
import { CalendarSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { calendarOf, filled } from "./season";

test("a zone that nobody has chosen has to be typed", () => {
  expect(filled(message(CalendarSchema, { zone: "UTC", isZoneDefault: true })).zone).toBe("");
});

test("a calendar that nobody has changed is the same for the cluster", () => {
  const seasons = [{ year: 2026, days: "2026-11-01..2027-04-05" }];
  for (const season of ["11-15..03-15", ""]) {
    const calendar = { zone: "Asia/Shanghai", season, seasons };
    expect(calendarOf(filled(message(CalendarSchema, calendar)))).toEqual(calendar);
  }
});
