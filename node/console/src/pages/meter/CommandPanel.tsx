// What was asked of this meter lately.
import type { Command } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { actionName, heldStateName } from "../../codes/actions";
import { when } from "../../format/time";
import { type Kind, Say } from "../../parts/Mark";
import { w } from "./words";

const KINDS: Readonly<Record<string, Kind>> = {
  queued: "open",
  running: "open",
  verified: "sure",
  acknowledged: "ok",
  answered: "ok",
  cancelled: "open",
  expired: "late",
  unknown: "late",
};

export function CommandPanel({ meter, commands }: { meter: string; commands: readonly Command[] }) {
  return (
    <div class="panel">
      <h2 class="h2">{w.commands}</h2>
      {!commands.length && <p class="small dim">{w.noCommands}</p>}
      <table class="tbl">
        <tbody>
          {commands.map((command) => (
            <tr key={command.id}>
              <td>
                {actionName(command.action)}
                {KINDS[command.state] === undefined && <div class="tiny faint">{command.detail}</div>}
              </td>
              <td>
                <Say kind={command.hold ? "late" : (KINDS[command.state] ?? "miss")}>{heldStateName(command.state, command.hold)}</Say>
              </td>
              <td class="num faint moment">{when(command.requestedAt)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <p class="small next">
        <a class="link" href={`${at.commands()}?${new URLSearchParams({ for: `name=${meter}` })}`}>
          {w.otherCommands}
        </a>
      </p>
    </div>
  );
}
