// What this page asks the cluster for, beside the readings.
import { api } from "../../api/client";
import { failure } from "../../api/failure";
import type { Command, Meter, Reading, UpcomingReply } from "../../api/generated/admin_pb";

type Options = { signal: AbortSignal };

const DAY = 86_400_000;
/** The cluster lists no more slots at once. */
const MOST_SLOTS = 10_000;

/** So many slots are searched for one that was read. */
const LOOKED_BACK = 2_000;

/** However old it is: a meter may be read once a month, or have been silent for weeks. */
export async function newestReading(meter: string, options: Options): Promise<Reading | undefined> {
  const { readings } = await api.readings.list({ meter, limit: LOOKED_BACK }, options);
  return readings.find((reading) => !reading.missed);
}

const COMMANDS = 8;

/** Returns the last commands, the newest first, and then the older ones that are still open: approval may take days. */
export async function commandsOf(meter: string, options: Options): Promise<Command[]> {
  const { commands } = await api.commands.list({ meter, limit: COMMANDS }, options);
  const oldest = commands[COMMANDS - 1];
  if (!oldest) return commands;
  return [...commands, ...(await api.commands.list({ meter, openOnly: true, before: oldest.id }, options)).commands];
}

export interface Found {
  meter: Meter;
  /** Its line listens: nobody can ask it. */
  isRadio: boolean;
}

/** Both at once, so that no button appears and goes again. */
export async function meterOf(name: string, options: Options): Promise<Found> {
  const meter = await api.meters.get({ name }, options);
  const { dialect, line } = meter.spec ?? {};
  if (dialect !== "mbus") return { meter, isRadio: dialect === "lorawan" };
  try {
    return { meter, isRadio: (await api.lines.get({ name: line }, options)).listens };
  } catch (error) {
    // A user's area may have the meter without its line.
    if (["not-found", "right"].includes(failure(error).kind)) return { meter, isRadio: false };
    throw error;
  }
}

export interface Due {
  /** The schedule, and the next slot. */
  next: UpcomingReply;
  /** The slots since `from`, by the present schedule, and those of the next day or so. */
  since: UpcomingReply;
}

export async function dueSince(meter: string, from: number, options: Options): Promise<Due> {
  const next = await api.plant.upcoming({ meter, limit: 1 }, options);
  const [slot] = next.slots;
  const lasts = slot ? Math.max(60_000, slot.end - slot.begin) : DAY;
  const limit = Math.min(MOST_SLOTS, Math.ceil((8 * DAY) / lasts));
  return { next, since: await api.plant.upcoming({ meter, after: from - 1, limit }, options) };
}
