// The commands to a valve, and how far they are.
import type { Command } from "../../api/generated/admin_pb";

/** The first is the last thing that somebody asked the valve for. */
export const valveCommands = (commands: readonly Command[]): Command[] =>
  commands.filter((command) => command.action.startsWith("valve-"));

export const isOpen = (command: Command): boolean => command.state === "queued" || command.state === "running";

/** Whether it is open, and neither awaits approval nor is paused. */
export const isUnderWay = (command: Command): boolean => isOpen(command) && !command.hold;

/** How a command ended is told for so long. */
export const TOLD_MS = 15 * 60_000;

export const endOf = (command: Command): number => command.history.at(-1)?.at ?? command.requestedAt;
