// Commissioning: who is heard and how well, whether its key fits, and whether it is registered.
import { useState } from "preact/hooks";
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { type Line, Meters } from "../../api/generated/admin_pb";
import { type HeardSender, Radio } from "../../api/generated/radio_pb";
import { status } from "../../api/status";
import { asked } from "../../browser/address";
import { at } from "../../browser/places";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { Choice } from "../../parts/Choice";
import { Head } from "../../parts/Head";
import { AddKey } from "../../parts/radio/AddKey";
import { w as shared } from "../../parts/radio/words";
import { askedSort } from "../../parts/SortHeading";
import { useSettled } from "../../parts/useSettled";
import { HEARD } from "./example";
import { Find, Pages, SourceFilter, sourceNames } from "./Filters";
import { HeardTable } from "./HeardTable";
import { useRegister } from "./Register";
import { w } from "./words";

const EVERY_MS = 5_000;
const ROWS = 50;

export function Heard({ lines }: { lines: readonly Line[] }) {
  const [line, sort, pageToken] = [asked("source", ""), askedSort(), asked("page", "")];
  const which = asked<"all" | "unregistered">("which", "all");
  const search = useSettled(asked("find", "").trim());
  const request = { line, onlyUnregistered: which === "unregistered", search, sort, limit: ROWS, pageToken };
  const heard = useAnswer((options) => api.radio.listHeard(request, options), [line, which, search, sort, pageToken], EVERY_MS);
  const [keyless, askForKey] = useState<HeardSender>();
  const [done, setDone] = useState<{ meter?: string; keyOf?: string }>();
  const changed = (what: typeof done) => {
    setDone(what);
    heard.again();
  };
  const { register, dialog } = useRegister((meter) => changed({ meter }));
  const silentNodes = heard.value?.silentNodes.map((id) => status.value?.nodes.find((node) => node.id === id)?.name ?? String(id)) ?? [];
  const isNarrowed = Boolean(search || pageToken || request.onlyUnregistered);
  return (
    <>
      <Head title={w.heard} answer={w.heardText} acts={[Meters.method.import, Radio.method.addKeys]}>
        <Find label={w.findSender} />
        <SourceFilter lines={lines} />
        <Choice
          name="which"
          label={w.which}
          chosen={which}
          among={[
            ["all", w.all],
            ["unregistered", w.unregistered],
          ]}
        />
      </Head>
      {silentNodes.length > 0 && <p class="note late said ask">{w.silentNodes(silentNodes.join(", "))}</p>}
      <p class="small dim radio-said" role="status">
        {done?.keyOf && shared.saved(done.keyOf)}
        {done?.meter &&
          w.registered(
            <a class="link" href={at.meter(done.meter)}>
              {done.meter}
            </a>,
          )}
      </p>
      <Answered of={current(heard)} example={HEARD}>
        {({ senders, nextPageToken }) => (
          <>
            {senders.length > 0 && <HeardTable senders={senders} hasSources={!line && sourceNames(lines).length > 1} onRegister={register} onKey={askForKey} />}
            {senders.length === 0 && (isNarrowed ? <p class="sub">{w.noSuchSender}</p> : <NothingHeard source={line} />)}
            <Pages next={nextPageToken} />
          </>
        )}
      </Answered>
      {keyless && <AddKey sender={keyless} onAdded={() => changed({ keyOf: keyless.serialNumber })} onClose={() => askForKey(undefined)} />}
      {dialog}
    </>
  );
}

function NothingHeard({ source }: { source: string }) {
  const next = (
    <>
      <a class="btn main" href={at.radio({ tab: "delivery", source })}>
        {w.toDelivery}
      </a>
      <a class="btn" href={source ? at.line(source) : at.lines()}>
        {w.toLines}
      </a>
    </>
  );
  return (
    <Blank title={w.nothingTitle} next={next}>
      {w.nothingText}
    </Blank>
  );
}
