// Step 3: what the new meters show, from the database. One that was not read says what to try, and can be corrected.
import { useEffect, useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Failure } from "../../api/failure";
import { type Command, Commands, type LineSpec, Meters } from "../../api/generated/admin_pb";
import { noted } from "../../api/session";
import { at } from "../../browser/places";
import { adviceText } from "../../codes/advice";
import { doubtName } from "../../codes/doubts";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { EditMeter } from "../../parts/EditMeter";
import { Values } from "../../parts/Values";
import { readNow } from "./readNow";
import { w } from "./words";

/** Each of them asks the cluster by itself. */
const SHOWN = 12;
const WAITING_EVERY_MS = 1_000;
const LOOKED_BACK = 20;

export function FirstValues({ spec, added }: { spec: LineSpec; added: readonly string[] }) {
  // Another browser does not know what was added.
  const ofLine = useAnswer(
    async (options) => (added.length > 0 ? [] : (await api.meters.list({ line: spec.name, limit: SHOWN }, options)).meters),
    [spec.name],
  );
  const names = added.length > 0 ? added : (ofLine.value ?? []).map((meter) => meter.spec?.name ?? "");
  return (
    <>
      <h2 class="h2 faint">{w.lineTitle}</h2>
      <p class="row wrap small dim">
        {spec.name} · {spec.endpoint} · {spec.baud} bit/s
        <a class="link" href={at.setup(spec.name)}>
          {w.backToLine}
        </a>
      </p>
      <h2 class="h2 faint">{w.metersTitle}</h2>
      <p class="small dim">{w.added(names.length)}</p>
      <h2 class="h2">{w.valuesTitle}</h2>
      <p class="row wrap setup-next">
        <a class="btn main" href={at.flats({ line: spec.name })}>
          {w.toBuilding}
        </a>
        <span class="small dim">{w.whyBuilding}</span>
      </p>
      {names.slice(0, SHOWN).map((name) => (
        <FirstValue key={name} name={name} />
      ))}
      <p class="sub ask">
        {names.length > SHOWN && w.more(names.length - SHOWN)} {w.fromNowOn}
      </p>
      <div class="row wrap ask">
        <a class="btn" href={at.plant()}>
          {w.toPlant}
        </a>
        <a class="btn" href={at.setup()}>
          {w.nextLine}
        </a>
        <a class="btn" href={at.schedules()}>
          {w.toSchedules}
        </a>
      </div>
    </>
  );
}

async function stateOf(name: string, options: { signal: AbortSignal }) {
  const [meter, { commands }] = await Promise.all([api.meters.get({ name }, options), api.commands.list({ meter: name, limit: 1 }, options)]);
  const { readings } = await api.readings.list({ meter: name, limit: LOOKED_BACK }, options);
  return { spec: meter.spec, etag: meter.etag, command: commands.find(({ action }) => action === "read-now"), reading: readings.find(({ missed }) => !missed) };
}

/** Its reading is in the database a moment after it is verified. */
const isUnderWay = (command?: Command): boolean => ["queued", "running", "verified"].includes(command?.state ?? "");

function FirstValue({ name }: { name: string }) {
  const [isSettled, setSettled] = useState(false);
  const [isEditing, setEditing] = useState(false);
  const [refusal, setRefusal] = useState<Failure>();
  const { value, failure, again } = useAnswer((options) => stateOf(name, options), [name], isSettled ? undefined : WAITING_EVERY_MS);
  const { spec, etag = "", command, reading } = value ?? {};
  useEffect(() => setSettled(Boolean(reading) || failure?.kind === "not-found"), [reading, failure]);
  const read = () => {
    setRefusal(undefined);
    readNow([name]).then(again, (error: unknown) => setRefusal(noted(error)));
  };
  const trouble = (refusal ?? failure)?.text;
  return (
    <section class="panel" aria-label={name}>
      <div class="between">
        <a class="med link" href={at.meter(name)}>
          {name}
        </a>
        <span class="small dim">{[reading && when(reading.readAt), ...(reading?.doubts.map(doubtName) ?? [])].filter(Boolean).join(" · ")}</span>
      </div>
      {trouble && (
        <p class="note miss said" role="alert">
          {trouble}
        </p>
      )}
      {reading ? (
        <Values readings={[reading]} />
      ) : !value || isUnderWay(command) ? (
        !trouble && (
          <p class="row small">
            <i class="spin" />
            {w.reading}
          </p>
        )
      ) : (
        <>
          {command && (
            <p class="note miss said" role="status">
              {command.advice ? adviceText(command.advice) : w.notRead(command.detail || command.state)}
            </p>
          )}
          <div class="row wrap acts">
            <Act call={Commands.method.submitBatch} onClick={read}>
              {w.readNow}
            </Act>
            <Act call={Meters.method.import} onClick={() => setEditing(true)}>
              {w.edit}
            </Act>
          </div>
        </>
      )}
      {isEditing && spec && <EditMeter spec={spec} etag={etag} onSaved={read} onClose={() => setEditing(false)} />}
    </section>
  );
}
