// One meter: is it read, what does it say, where are its gaps, where does its valve stand?
import "./meter.css";
import { useEffect, useMemo, useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Command, Reading } from "../../api/generated/admin_pb";
import { isReadByHand } from "../../api/sources";
import { asked } from "../../browser/address";
import { Answered } from "../../parts/Answered";
import { BuildingFindings, HeatSummary, isHeatAsked, TopFindings } from "../../parts/heat/Summaries";
import { HomeAccounts } from "../../parts/HomeAccounts";
import { useTenancy } from "../../parts/household";
import { About } from "./About";
import { commandsOf, dueSince, type Found, meterOf, newestReading } from "./calls";
import { CommandPanel } from "./CommandPanel";
import { Curves } from "./Curves";
import { READINGS, example } from "./example";
import { Exchanges } from "./Exchanges";
import { LastAnswer } from "./LastAnswer";
import { RadioPanel } from "./RadioPanel";
import { useReadings } from "./readings";
import { Removed } from "./Removed";
import { DAYS, type Span, usualSpan } from "./spans";
import { Slots, weekBegins } from "./Slots";
import { Top } from "./Top";
import { isUnderWay, valveCommands } from "./valve";
import { ValvePanel } from "./ValvePanel";
import { Values } from "../../parts/Values";

const METER_EVERY_MS = 30_000;
const SLOTS_EVERY_MS = 60_000;
const COMMANDS_EVERY_MS = 10_000;
/** While one runs, each of its steps is to be seen. */
const RUNNING_EVERY_MS = 1_000;
/** Always the same, so that nothing is worked out again. */
const NONE: never[] = [];

export function Meter({ name = "" }: { name?: string }) {
  const meter = useAnswer((options) => meterOf(name, options), [name], METER_EVERY_MS);
  if (meter.failure?.kind === "not-found") return <Removed key={name} name={name} notFound={meter.failure} />;
  return (
    <Answered of={meter} example={{ meter: example(name), isRadio: false }}>
      {(known) => <Known key={known.meter.id} {...known} onChange={meter.again} />}
    </Answered>
  );
}

function useCommands(meter: string) {
  const [everyMs, setEvery] = useState(COMMANDS_EVERY_MS);
  const answer = useAnswer((options) => commandsOf(meter, options), [meter], everyMs);
  const commands = answer.value ?? [];
  const runs = commands.some(isUnderWay);
  useEffect(() => setEvery(runs ? RUNNING_EVERY_MS : COMMANDS_EVERY_MS), [runs]);
  return { commands, again: answer.again };
}

/** Asks again whenever a reading has come or a command has been read back. */
function useValve(name: string, readings: readonly Reading[], commands: readonly Command[]) {
  const readAt = readings.findLast((reading) => !reading.missed)?.readAt;
  const verified = valveCommands(commands).find((command) => command.state === "verified")?.id;
  return useAnswer((options) => api.meters.getValve({ name }, options), [name, readAt, verified], METER_EVERY_MS).value;
}

/** Where none of the recent slots was read, the newest reading of all comes before them. */
function useWithNewest(meter: string, recent?: Reading[]): Reading[] | undefined {
  const isUnread = recent?.every((reading) => reading.missed) ?? false;
  const older = useAnswer(async (options) => (isUnread ? newestReading(meter, options) : undefined), [meter, isUnread]).value;
  return useMemo(() => (recent && isUnread && older ? [older, ...recent] : recent), [recent, older]);
}

function Known({ meter, isRadio, onChange }: Found & { onChange: () => void }) {
  const name = meter.spec?.name ?? "";
  const due = useAnswer((options) => dueSince(name, weekBegins(), options), [name], SLOTS_EVERY_MS);
  const usual = usualSpan(due.value?.since.slots ?? NONE);
  const span = asked<Span>("span", usual);
  // Of a year the cluster gives days in place of readings.
  const readings = useReadings(name, span === "month" ? DAYS.month : DAYS.week);
  const { commands, again } = useCommands(name);
  const tenancy = useTenancy(meter.labels);
  const withNewest = useWithNewest(name, readings.value);
  const known = withNewest ?? NONE;
  const valve = useValve(name, known, commands);
  const changed = () => {
    onChange();
    again();
    due.again();
  };
  const isLost = !readings.value && readings.failure;
  return (
    <>
      <Top meter={meter} isRadio={isRadio} tenancy={tenancy} readings={withNewest} commands={commands} valve={valve} onSubmit={again} />
      <Answered of={{ ...readings, value: withNewest }} example={READINGS}>
        {(readings) => <Values readings={readings} />}
      </Answered>
      <div class="pane r live meter">
        <section>
          {isHeatAsked() && <HeatSummary meter={name} />}
          <TopFindings meter={name} />
          <BuildingFindings labels={meter.labels} />
          {!isLost && (
            <>
              {due.value || due.failure ? <Curves meter={name} readings={readings.value} span={span} usual={usual} /> : <div class="curves" />}
              {!isHeatAsked() && <HeatSummary meter={name} />}
              <Slots due={due.value?.since.slots ?? NONE} readings={readings.value ?? NONE} />
              <LastAnswer meter={meter} isRadio={isRadio} readings={known} />
            </>
          )}
        </section>
        <aside>
          <ValvePanel valve={valve} commands={commands} onCancel={again} />
          {isRadio && !isReadByHand(meter.labels) && <RadioPanel meter={name} source={meter.spec?.line ?? ""} />}
          {(!isRadio || commands.length > 0) && <CommandPanel meter={name} commands={commands} />}
          <Exchanges meter={meter} device={known.findLast((reading) => !reading.missed)?.identity} />
          <HomeAccounts labels={meter.labels} class="panel small" />
          <About meter={meter} isRadio={isRadio} tenancy={tenancy} readings={known} next={due.value?.next} onChange={changed} />
        </aside>
      </div>
    </>
  );
}
