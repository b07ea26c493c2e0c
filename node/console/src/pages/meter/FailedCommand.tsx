// Says at the top of the page that the last command has failed. Its row in the list of commands may be far below.
import type { Command, Reading } from "../../api/generated/admin_pb";
import { actionName, stateName } from "../../codes/actions";
import { adviceText } from "../../codes/advice";
import { now } from "../../format/clock";
import { when } from "../../format/time";
import { endOf, TOLD_MS } from "./valve";
import { w } from "./words";

const FAILED = ["failed", "refused", "expired", "unknown"];

export function FailedCommand({ command, readings }: { command?: Command; readings: readonly Reading[] }) {
  if (!command || !FAILED.includes(command.state) || now() - endOf(command) > TOLD_MS) return null;
  const { action, state, detail, advice } = command;
  const isReadSince = readings.some((reading) => !reading.missed && reading.readAt > endOf(command));
  if (action === "read-now" && isReadSince) return null;
  return (
    <div class="note miss ask said" role="alert">
      <p class="b">{w.failedCommand(actionName(action), when(endOf(command)), w.ended(stateName(state), detail))}</p>
      {advice && <p>{adviceText(advice)}</p>}
    </div>
  );
}
