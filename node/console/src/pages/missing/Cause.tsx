// One cause: what is known, what to do, and its meters.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Commands, type Silence, type SilentMeter } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { causeStep, causeTitle } from "../../codes/causes";
import { capital } from "../../codes/problems";
import { plantZone } from "../../format/clock";
import { civilText } from "../../format/zoned";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { askedSort } from "../../parts/SortHeading";
import { Again } from "./Again";
import { silentMeters } from "./calls";
import { EXAMPLE_METERS } from "./example";
import { Export, type ExportedList } from "./Export";
import { canRead, explanation, isOfRadio } from "./kinds";
import { SilentTable, placeOf } from "./SilentTable";
import { w } from "./words";

const EVERY_MS = 10_000;
const FIRST = 100;
const MORE = 400;

export function Cause({ cause }: { cause: Silence }) {
  const [most, setMost] = useState(FIRST);
  const [isAsking, ask] = useState(false);
  const [asked, setAsked] = useState(0);
  const sort = askedSort();
  const found = useAnswer((options) => silentMeters(cause, most, options, sort), [cause.subject, most, sort], EVERY_MS);
  return (
    <>
      <div class="between top-aligned">
        <div>
          <h2 class="cause-name">{causeTitle(cause, capital(`${cause.subject}: ${cause.why}`))}</h2>
          <p class="sub about">{explanation(cause)}</p>
          <p class="todo">→ {causeStep(cause, capital(cause.remedy))}</p>
        </div>
        <div class="row">
          <Export list={exportedList(cause)} />
          {isOfRadio(cause) && (
            <a class="btn main" href={at.radio({ tab: cause.parameters.reason === "gateway-silent" ? "gateways" : undefined })}>
              {cause.parameters.reason?.endsWith("-key") ? w.toKeys : w.toRadio}
            </a>
          )}
          {canRead(cause) && (
            <Act call={Commands.method.submitBatch} look="main" onClick={() => ask(true)}>
              {w.again(cause.meters)}
            </Act>
          )}
        </div>
      </div>
      <p class="small dim asked" role="status">
        {asked > 0 && w.askedNow(asked, toCommands)}
      </p>
      {cause.meters === 0 ? (
        <p class="sub">{w.noneDue}</p>
      ) : (
        <Answered of={found} example={EXAMPLE_METERS}>
          {(found) => <SilentTable found={found} onMore={() => setMost(most + MORE)} />}
        </Answered>
      )}
      {isAsking && <Again cause={cause} onAsked={setAsked} onClose={() => ask(false)} />}
    </>
  );
}

const toCommands = (text: string): ComponentChildren => (
  <a class="link" href={at.commands()}>
    {text}
  </a>
);

/** For whoever goes there. */
function exportedList({ code, subject }: Silence): ExportedList {
  const cells = (meter: SilentMeter) => {
    const { unit = "", household = "" } = meter.labels;
    const since = civilText(meter.since, plantZone.value);
    return [meter.meter, meter.line, placeOf(meter.labels), household || unit, meter.reason, since];
  };
  return {
    name: "silent-meters",
    header: ["meter", "line", "place", "household", "reason", `silent since [${plantZone.value}]`],
    page: async (request, options) => {
      const { meters, nextPageToken } = await api.meters.listSilent({ code, subject, ...request }, options);
      return { rows: meters.map(cells), nextPageToken };
    },
  };
}
