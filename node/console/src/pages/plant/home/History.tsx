// The moves, exchanges, commands and findings of a home in one list.
import type { HomeEvent } from "../../../api/generated/homes_pb";
import { at } from "../../../browser/places";
import { actionName, heldStateName } from "../../../codes/actions";
import { kindName } from "../../../codes/findings";
import { capital } from "../../../codes/problems";
import { dayText } from "../../../format/calendar";
import { decimal } from "../../../format/number";
import { when } from "../../../format/time";
import { useFirstRows } from "./useFirstRows";
import { w } from "./words";

const SHOWN = 8;

function exchangeText(meter: string, { serial = "-", last = "", first = "" }: Readonly<Record<string, string>>): string {
  const withUnit = (value: string) => value.replace(/^\S+/, (amount) => decimal(amount));
  return w.exchanged(meter, serial === "-" ? "" : serial, withUnit(last), withUnit(first));
}

function textOf({ kind, what, meter, tenancy, edit, command, finding, result }: HomeEvent): string {
  const who = tenancy?.name || tenancy?.account || "";
  const found = kindName(finding?.kind ?? "");
  const texts: Readonly<Record<string, string | undefined>> = {
    "moved-in": w.movedIn(who),
    "moved-out": w.movedOut(who),
    exchange: edit?.what && exchangeText(meter, edit.what.parameters),
    "device-changed": w.deviceChanged(meter),
    "meter-removed": w.meterRemoved(meter),
    command: command && w.command(actionName(command.action), meter, heldStateName(command.state, command.hold)),
    "finding-opened": w.findingOpened(found),
    "finding-closed": w.findingClosed(found),
    visit: { confirmed: w.confirmed(found), dismissed: w.dismissed(found) }[result] ?? w.visited(found),
  };
  return texts[kind] ?? capital(what);
}

function addressOf({ tenancy, finding, meter }: HomeEvent): string {
  if (tenancy) return at.account(tenancy.account);
  return finding ? at.finding(finding.id) : at.meter(meter);
}

export function History({ events }: { events: readonly HomeEvent[] }) {
  const { rows, more } = useFirstRows(events, SHOWN);
  return (
    <>
      <ol class="home-history live">
        {rows.map((event, index) => (
          <li key={index}>
            <span class="dim moment">{event.day ? dayText(event.day) : when(event.at)}</span>
            <div>
              <a class="med" href={addressOf(event)}>
                {textOf(event)}
              </a>
              {(event.by || event.reason) && <p class="dim">{[event.by, event.reason].filter(Boolean).join(": ")}</p>}
            </div>
          </li>
        ))}
      </ol>
      {more}
    </>
  );
}
