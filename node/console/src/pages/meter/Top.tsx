// Where the meter is, whether it is read, and what can be done with it.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { type Command, Commands, type Meter, type Reading, type Valve } from "../../api/generated/admin_pb";
import { Billing, type Tenancy } from "../../api/generated/billing_pb";
import { isReadByHand } from "../../api/sources";
import { heldStateName } from "../../codes/actions";
import { missedName } from "../../codes/missed";
import { capital } from "../../codes/problems";
import { exactly, when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { CompareLink } from "../../parts/CompareLink";
import { EnterReading, readingWords } from "../../parts/EnterReading";
import type { Fact } from "../../parts/Facts";
import { Head } from "../../parts/Head";
import { HeldCommands } from "../../parts/HeldCommands";
import { measured, newest } from "../../parts/measured";
import { Placed } from "../../parts/Placed";
import { placesAround } from "../../parts/placeNames";
import { homeFacts, tenancyText } from "../../parts/household";
import { FailedCommand } from "./FailedCommand";
import { isUnderWay, valveCommands } from "./valve";
import { w } from "./words";

type ValveAction = "valve-open" | "valve-close";

const REGISTERS = ["energy", "cooling_energy", "volume", "allocator_units"] as const;

interface Props {
  meter: Meter;
  isRadio: boolean;
  tenancy?: Tenancy;
  /** undefined: not known yet */
  readings?: readonly Reading[];
  commands: readonly Command[];
  valve?: Valve;
  onSubmit: () => void;
}

export function Top({ meter, isRadio, tenancy, readings, commands, valve, onSubmit }: Props) {
  const [asked, ask] = useState<ValveAction>();
  const [isEntering, enter] = useState(false);
  const name = meter.spec?.name ?? "";
  const dialect = meter.spec?.dialect;
  const isUnknown = valve?.state === "unknown";
  const canMove = Boolean(valve?.state) && (!isRadio || dialect === "lorawan");
  const last = readings?.findLast((reading) => !reading.missed);
  // A room sensor has no register. Of a meter that was never read, nobody knows.
  const counter = REGISTERS.find((register) => !last || measured(last, register) !== undefined);
  const reverse = valve?.state === "closed" ? "valve-open" : "valve-close";
  const isReading = commands.some((command) => command.action === "read-now" && isUnderWay(command));
  const isMoving = valveCommands(commands).some(isUnderWay);
  const moves: ValveAction[] = isUnknown && !isMoving ? ["valve-open", "valve-close"] : [reverse];
  const submit = async (action: string, key: string, reason = "") => {
    await api.commands.submit({ meter: name, action, key }, because(reason));
    onSubmit();
  };
  const readNow = () => submit("read-now", crypto.randomUUID());
  const moveButton = (action: ValveAction, place: number) => {
    const held = commands.find((command) => command.action === action && command.hold);
    const hindrance = held && capital(heldStateName(held.state, held.hold));
    return (
      <Act key={place} call={Commands.method.submit} hindrance={hindrance} onClick={() => isMoving || ask(action)}>
        {hindrance ?? (isMoving ? w.moving : action === "valve-open" ? w.openValve : w.closeValve)}
      </Act>
    );
  };
  return (
    <>
      <Placed around={placesAround(meter.labels)}>
        <Head title={name} about={tenancy && tenancyText(tenancy)} answer={readings && answer(meter, readings)} acts={isRadio && !canMove ? [] : [Commands.method.submit]}>
          <div class="row act">
            {!isRadio && (
              <Act call={Commands.method.submit} onClick={() => isReading || readNow()}>
                {isReading ? w.reading : w.readNow}
              </Act>
            )}
            {canMove && moves.map(moveButton)}
            {counter && (
              <Act call={Billing.method.editReadings} onClick={() => enter(true)}>
                {readingWords.enter}
              </Act>
            )}
            <CompareLink meter={name} />
          </div>
        </Head>
      </Placed>
      <HeldCommands commands={commands} onChanged={onSubmit} />
      <FailedCommand command={commands[0]} readings={readings ?? []} />
      {isEntering && <EnterReading meter={name} counter={counter === "allocator_units" ? counter : undefined} onClose={() => enter(false)} />}
      {asked && <Move name={name} isRadio={isRadio} facts={homeFacts(meter.labels, tenancy)} isClosed={asked === "valve-open"} isUnknown={isUnknown} readings={readings ?? []} onAct={submit} onClose={() => ask(undefined)} />}
    </>
  );
}

interface MoveProps {
  name: string;
  isRadio: boolean;
  /** Whose heat it is. */
  facts: readonly (Fact | undefined)[];
  isClosed: boolean;
  /** The device does not tell where its valve stands. */
  isUnknown: boolean;
  readings: readonly Reading[];
  onAct: (action: string, key: string, reason: string) => Promise<void>;
  onClose: () => void;
}

function Move({ name, isRadio, facts, onAct, onClose, ...now }: MoveProps) {
  // Whoever tries again after an error asks for the same thing.
  const [key] = useState(() => crypto.randomUUID());
  // A reading that comes now must not change what the button does, nor move it from under the hand.
  const [{ isClosed, isUnknown, readings }] = useState(now);
  const last = scheduled(readings);
  const power = last && measured(last, "power");
  const leave = isClosed ? w.leaveClosed : w.leaveOpen;
  const byRadio = isClosed ? w.openByRadio : w.closeByRadio;
  const byWire = isClosed ? w.openText : w.closeText(power ? `${newest([power])} kW` : undefined);
  return (
    <Ask
      title={isClosed ? w.openTitle(name) : w.closeTitle(name)}
      sub={isRadio ? byRadio : byWire}
      facts={facts}
      leave={isUnknown ? w.cancel : leave}
      act={isClosed ? w.open : w.close}
      isRisky={!isClosed}
      onAct={(reason) => onAct(isClosed ? "valve-open" : "valve-close", key, reason)}
      onClose={onClose}
    >
      {last?.missed && <p class="note late ask">{w.noAnswer}</p>}
    </Ask>
  );
}

const scheduled = (readings: readonly Reading[]) => readings.findLast((reading) => reading.kind === "scheduled");

/** The page's answer, in words. */
function answer(meter: Meter, readings: readonly Reading[]) {
  if (meter.spec?.disabled) return isReadByHand(meter.labels) ? w.byHand : w.off;
  const last = readings.at(-1);
  if (!last) return w.never;
  const read = readings.findLast((reading) => !reading.missed);
  if (!last.missed) return w.readAt(exactly(last.readAt));
  const first = readings[read ? readings.lastIndexOf(read) + 1 : 0]!;
  return (
    <>
      <b class="bad">{w.silent(when(first.slot), missedName(last.missed))}</b> {read && w.old(when(read.bookedAt))}
    </>
  );
}
