import { expect, test } from "vitest";
import { CommandSchema, ReadingSchema, UpcomingSlotSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { byDay, slots } from "./slotDays";
import { valve } from "./valve";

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

const command = (state: string, at: number, detail = "") =>
  message(CommandSchema, { action: "valve-close", state, detail, history: [{ at, state }] });

test("a CJ/T 188 device whose last answer has no position is not shown where it once stood", () => {
  const readings = [read(1, { valve: "open" }), read(2, {}), read(3, { missed: "no-answer" })];
  expect(valve(readings, [command("verified", 0, "open")], "cjt188")).toBeUndefined();
  expect(valve(readings, [command("verified", 4 * HOUR, "closed")], "cjt188")?.state).toBe("closed");
  expect(valve(readings, [], "lorawan")?.state).toBe("open");
});

test("a valve is where it was seen last, whatever it was told since", () => {
  const open = [read(1, { valve: "open" })];
  expect(valve(open, [command("running", 2 * HOUR)])?.state).toBe("open");
  expect(valve(open, [command("acknowledged", 2 * HOUR)])?.state).toBe("open");
  expect(valve(open, [command("verified", 2 * HOUR, "closed")])?.state).toBe("closed");
  expect(valve(open, [command("verified", 0, "closed")])?.state).toBe("open");
  expect(valve([read(1, { values: [{ quantity: "valve_percent", value: 0 }] })], [])?.state).toBe("closed");
  expect(valve([], [command("failed", 2 * HOUR)])).toBeUndefined();
});
