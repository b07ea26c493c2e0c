// Where the valve stands, and what is being done with it. Nothing here hopes: "open, closing" lasts until it was read back.
import { api } from "../../api/client";
import { type Command, Commands, type Valve } from "../../api/generated/admin_pb";
import { status } from "../../api/status";
import { stateName } from "../../codes/actions";
import { now } from "../../format/clock";
import { at, atSecond, when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Mark } from "../../parts/Mark";
import { endOf, isOpen, TOLD_MS, valveCommands } from "./valve";
import { w } from "./words";

interface Props {
  valve?: Valve;
  commands: readonly Command[];
  onCancel: () => void;
}

export function ValvePanel({ valve, commands, onCancel }: Props) {
  const stands = valve?.seenAt ? valve : undefined;
  // A held one moves nothing, and stands at the top of the page.
  const command = valveCommands(commands).find(({ hold }) => !hold);
  if (!stands && !command) return null;
  const state = stands ? positionText(stands) : "–";
  const runs = command && isOpen(command);
  const isTold = command && (runs || now() - endOf(command) < TOLD_MS);
  return (
    <div class="panel valve" role="status">
      <div class="between">
        <h2 class="h2">{w.valve}</h2>
        {runs ? <span class="dim">{w.isMoving(state, order(command.action))}</span> : <b>{state}</b>}
      </div>
      {stands && !runs && <p class="small dim">{w.asSeen(when(stands.seenAt))}</p>}
      {isTold && <Steps command={command} />}
      {runs && (
        <p class="small dim">
          {w.mayLeave(at(command.deadline))}
        </p>
      )}
      {command?.state === "queued" && (
        <Act call={Commands.method.cancel} look="bare" onClick={() => api.commands.cancel({ id: command.id }).then(onCancel)}>
          {w.cancel}
        </Act>
      )}
    </div>
  );
}

const STATES = { open: "isOpen", closed: "isClosed", fault: "isFaulty" } as const;
const stateText = (state: string): string => (state in STATES ? w[STATES[state as keyof typeof STATES]] : state);
const positionText = ({ state, percent }: Valve): string => (percent ? w.isThrottled(percent) : stateText(state));

const ORDERS = { "valve-open": "opening", "valve-close": "closing" } as const;
const order = (action: string): string => w[ORDERS[action as keyof typeof ORDERS] ?? "setting"];

/** Only what has happened has a tick. */
function Steps({ command }: { command: Command }) {
  const runs = isOpen(command);
  const started = command.history.findLast((step) => step.state === "running");
  const node = status.value?.nodes.find((node) => node.id === started?.node)?.name ?? "";
  return (
    <ol class="steps">
      <li class={started || !runs ? "did" : "doing"}>
        {started || !runs ? <Mark kind="sure" /> : <i class="spin" />}
        <span>{w.queued}</span>
        <span class="n">{atSecond(command.requestedAt)}</span>
      </li>
      {(started || runs) && (
        <li class={started ? (runs ? "doing" : "did") : ""}>
          {started ? runs ? <i class="spin" /> : <Mark kind="sure" /> : <Mark kind="open" />}
          <span>{started ? w.running(node) : w.runs}</span>
          <span class="n">{started && atSecond(started.at)}</span>
        </li>
      )}
      <End command={command} />
    </ol>
  );
}

function End({ command }: { command: Command }) {
  const { state, detail } = command;
  if (isOpen(command)) {
    return (
      <li>
        <Mark kind="open" />
        <span>{w.readBack}</span>
      </li>
    );
  }
  const isSeen = state === "verified";
  return (
    <li class={isSeen ? "end" : "did"}>
      <Mark kind={isSeen ? "sure" : state === "cancelled" ? "open" : "miss"} />
      <span>{isSeen ? w.seen(stateText(detail)) : w.ended(stateName(state), detail)}</span>
      <span class="n">{atSecond(endOf(command))}</span>
    </li>
  );
}
