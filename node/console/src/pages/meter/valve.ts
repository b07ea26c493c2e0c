// Where a valve stands: only what was seen counts. A command that was sent, or that the meter acknowledged, moves nothing here.
import type { Command, Reading } from "../../api/generated/admin_pb";
import { measured } from "../../parts/measured";

/** The first is the last thing that somebody asked the valve for. */
export const valveCommands = (commands: readonly Command[]): Command[] =>
  commands.filter((command) => command.action.startsWith("valve-"));

export const isOpen = (command: Command): boolean => command.state === "queued" || command.state === "running";

/** Whether it is open, and neither awaits approval nor is paused. */
export const isUnderWay = (command: Command): boolean => isOpen(command) && !command.hold;

/** How a command ended is told for so long. */
export const TOLD_MS = 15 * 60_000;

export const endOf = (command: Command): number => command.history.at(-1)?.at ?? command.requestedAt;

export interface Valve {
  /** open, closed, fault, or as its command saw it: 40 % open */
  state: string;
  seenAt: number;
}

/** Radiator valves report only how far they are open. */
function stateIn(reading: Reading): string {
  const percent = measured(reading, "valve_percent");
  if (reading.valve || percent === undefined) return reading.valve;
  return percent === 0 ? "closed" : "open";
}

/** Every answer of a CJ/T 188 device has the position, unless its valve is moving or it does not tell. Older ones prove nothing then. */
export const isUntold = (readings: readonly Reading[], commands: readonly Command[], dialect?: string): boolean => {
  const last = readings.findLast((reading) => !reading.missed && !reading.doubts.includes("backfilled"));
  if (dialect !== "cjt188" || !last || stateIn(last)) return false;
  return !valveCommands(commands).some((command) => command.state === "verified" && endOf(command) > last.readAt);
};

/** undefined: the meter has never spoken of one, or no longer does. */
export function valve(readings: readonly Reading[], commands: readonly Command[], dialect?: string): Valve | undefined {
  if (isUntold(readings, commands, dialect)) return undefined;
  const reading = readings.findLast(stateIn);
  const command = valveCommands(commands).find((command) => command.state === "verified");
  const read = reading && { state: stateIn(reading), seenAt: reading.readAt };
  const moved = command && { state: command.detail, seenAt: endOf(command) };
  if (!read || !moved) return read ?? moved;
  return moved.seenAt > read.seenAt ? moved : read;
}
