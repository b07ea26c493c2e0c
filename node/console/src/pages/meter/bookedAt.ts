import type { Reading } from "../../api/generated/admin_pb";

/** The time of a reading's values. A node of release 0.2.0 sends only the slot. */
export const bookedAt = (reading: Reading): number => reading.bookedAt || reading.slot;
