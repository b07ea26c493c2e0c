import { expect, test } from "vitest";
import { dayAfter, dayBefore, lastMonth, moments, monthDays, pastMonths, period, thisMonth, twelveMonthsBegin } from "./days";
import { momentOf } from "./zoned";

const NEW_YEAR_IN_SHANGHAI = Date.parse("2026-12-31T17:00:00Z");

test("a month begins at its first midnight in the plant's zone and ends after its last day", () => {
  const now = NEW_YEAR_IN_SHANGHAI;
  expect(lastMonth(now, "UTC")).toEqual({ first: "2026-11-01", last: "2026-11-30" });
  expect(lastMonth(now, "Asia/Shanghai")).toEqual({ first: "2026-12-01", last: "2026-12-31" });
  expect(thisMonth(now, "UTC")).toEqual({ first: "2026-12-01", last: "2026-12-30" });
  expect(thisMonth(now, "Asia/Shanghai")).toBeUndefined();
  const november = moments({ first: "2026-11-01", last: "2026-11-30" }, "Asia/Shanghai");
  expect(november).toEqual({ from: Date.parse("2026-10-31T16:00:00Z"), to: Date.parse("2026-11-30T16:00:00Z") });
  expect(moments({ first: "", last: "2026-11-30" }, "UTC")).toBeUndefined();
});

test("only months that are over are offered, with all their days", () => {
  expect(pastMonths(NEW_YEAR_IN_SHANGHAI, "Asia/Shanghai", 2)).toEqual(["2026-12", "2026-11"]);
  expect(pastMonths(NEW_YEAR_IN_SHANGHAI, "UTC", 1)).toEqual(["2026-11"]);
  expect(monthDays("2028-02")).toEqual({ first: "2028-02-01", last: "2028-02-29" });
});

test("people see the last day of a period, the API gets the day after it, and an open end stays open", () => {
  expect([dayAfter("2026-12-31"), dayBefore("2028-03-01"), dayAfter(""), dayBefore("")]).toEqual(["2027-01-01", "2028-02-29", "", ""]);
  expect(period({ from: "2026-11-01", to: "2026-12-01" })).toBe("1\u00a0Nov\u00a02026 to 30\u00a0Nov\u00a02026");
  expect(period({ from: "2026-11-01", to: "2026-11-02" })).toBe("1\u00a0Nov\u00a02026");
  expect(period({ from: "", to: "2026-12-01" })).toBe("until 30\u00a0Nov\u00a02026");
  expect(period({ from: "2026-11-01", to: "" })).toBe("from 1\u00a0Nov\u00a02026");
});

test("a typed time is one of the plant's zone, also when clocks change", () => {
  expect(momentOf("2026-11-01T08:30", "Asia/Shanghai")).toBe(Date.parse("2026-11-01T00:30Z"));
  expect(momentOf("2026-10-25T02:30", "Europe/Berlin")).toBe(Date.parse("2026-10-25T00:30Z"));
  expect(momentOf("2026-10-25T03:30", "Europe/Berlin")).toBe(Date.parse("2026-10-25T02:30Z"));
  expect(momentOf("2026-03-29T02:30", "Europe/Berlin")).toBeUndefined();
  expect(momentOf("", "UTC")).toBeUndefined();
});

test("a year is twelve months of the calendar, of which the last has yesterday", () => {
  const begins = (day: string) => twelveMonthsBegin(Date.parse(`${day}T12:00Z`), "UTC");
  expect(["2027-01-05", "2027-01-01", "2026-12-31"].map(begins)).toEqual(["2026-02-01", "2026-01-01", "2026-01-01"]);
});
