import { api } from "../../api/client";

/** The reads may wait this long for their line, and for each other. A line that is down is then told of. */
const FOR_LINE_MS = 20_000;
const PER_METER_MS = 10_000;

export const readNow = (meters: string[]): Promise<unknown> =>
  api.commands.submitBatch({ meters, action: "read-now", deadlineMs: FOR_LINE_MS + PER_METER_MS * meters.length, key: crypto.randomUUID() });
