import { expect, test } from "vitest";
import { ReadingSchema, UpcomingSlotSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { byDay, slots } from "./slotDays";

const HOUR = 3_600_000;
const due = [0, 1, 2, 3, 4, 5].map((hour) =>
  message(UpcomingSlotSchema, { begin: hour * HOUR, end: (hour + 1) * HOUR, onTimeUntil: hour * HOUR + 100 }),
);
const read = (hour: number, more: object) =>
  message(ReadingSchema, { slot: hour * HOUR, readAt: hour * HOUR + 1, kind: "scheduled", ...more });

test("each slot is what became of it", () => {
  const readings = [
    read(1, {}),
    read(2, { missed: "no-answer" }),
    read(3, { readAt: 3 * HOUR + 500 }),
    read(3.5, { kind: "on-demand" }),
  ];
  // The database accounts for all slots before 4: at 0 the meter was not due. 5 has not begun.
  const found = slots(due, readings, 4 * HOUR, 4.5 * HOUR);
  expect(found.map(({ outcome }) => outcome)).toEqual(["read", "missed", "late", "open"]);
  const [day] = byDay(found, [0]);
  expect(day).toMatchObject({ read: 2, over: 3 });
  expect(day?.columns.slice(0, 6)).toEqual(["none", "read", "missed", "late", "open", "none"]);
});
