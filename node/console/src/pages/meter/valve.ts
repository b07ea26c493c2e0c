// Where a valve stands: only what was seen counts. A command that was sent, or that the meter acknowledged, moves nothing here.
import type { Command, Reading } from "../../api/generated/admin_pb";
import { measured } from "../../parts/measured";

/** The first is the last thing that somebody asked the valve for. */
export const valveCommands = (commands: readonly Command[]): Command[] =>
  commands.filter((command) => command.action.startsWith("valve-"));

export const isOpen = (command: Command): boolean => command.state === "queued" || command.state === "running";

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

/** undefined: the meter has never spoken of one. */
export function valve(readings: readonly Reading[], commands: readonly Command[]): Valve | undefined {
  const reading = readings.findLast(stateIn);
  const command = valveCommands(commands).find((command) => command.state === "verified");
  const read = reading && { state: stateIn(reading), seenAt: reading.readAt };
  const moved = command && { state: command.detail, seenAt: endOf(command) };
  if (!read || !moved) return read ?? moved;
  return moved.seenAt > read.seenAt ? moved : read;
}
