// What has been wrong for a while, and who looks after it?
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Alarms as Calls, type ListAlarmsReply } from "../../api/generated/admin_pb";
import { asked, changed } from "../../browser/address";
import { at } from "../../browser/places";
import { isOfFindings } from "../../codes/alarms";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { Choice } from "../../parts/Choice";
import { Head } from "../../parts/Head";
import { Mark } from "../../parts/Mark";
import { askedSort } from "../../parts/SortHeading";
import { AlarmPage } from "./AlarmPage";
import { AlarmTable } from "./AlarmTable";
import { EXAMPLE } from "./example";
import { SilenceDialog, Silences } from "./Silences";
import { TestMessages } from "./TestMessages";
import { w } from "./words";

const PAGE = 100;
const EVERY_MS = 10_000;

export function Alarms({ name }: { name?: string }) {
  return name ? <AlarmPage key={name} name={name} /> : <AlarmList />;
}

function AlarmList() {
  const state = asked<"open" | "ended">("which", "open");
  const [limit, setLimit] = useState(PAGE);
  const [isSilencing, setSilencing] = useState(false);
  const sort = askedSort(state === "open" ? "severity" : "");
  const alarms = useAnswer((options) => api.alarms.list({ state, sort, limit }, options), [state, sort, limit], EVERY_MS);
  const silences = useAnswer((options) => api.alarms.listSilences({}, options), [], EVERY_MS);
  const again = () => {
    alarms.again();
    silences.again();
  };
  return (
    <>
      <Head title={w.title} answer={alarms.value && answer(alarms.value)} acts={[Calls.method.acknowledge]}>
        <Choice
          name="which"
          label={w.which}
          chosen={state}
          among={[
            ["open", w.openOnes],
            ["ended", w.ended],
          ]}
        />
        <TestMessages />
        <Act call={Calls.method.silence} onClick={() => setSilencing(true)}>
          {w.silence}
        </Act>
      </Head>
      {isSilencing && (
        <SilenceDialog
          alarms={alarms.value?.alarms ?? []}
          onClose={() => {
            setSilencing(false);
            again();
          }}
        />
      )}
      <Answered of={alarms} example={EXAMPLE}>
        {({ alarms: all, nextBefore }) => {
          const rows = all.filter((alarm) => alarm.state !== "open" || !isOfFindings(alarm));
          return (
            <>
              {rows.length < all.length && <OfFindings count={all.length - rows.length} />}
              {rows.length > 0 && <AlarmTable alarms={rows} onChanged={again} />}
              {all.length === 0 && <NoAlarms state={state} />}
              {nextBefore > 0 && (
                <button class="btn" onClick={() => setLimit(limit + PAGE)}>
                  {w.older}
                </button>
              )}
            </>
          );
        }}
      </Answered>
      <Silences silences={silences.value?.silences ?? []} onChanged={again} />
    </>
  );
}

function OfFindings({ count }: { count: number }) {
  return (
    <p class="note of-findings live">
      <Mark kind="late" />
      <span>{w.ofFindings(count)}</span>
      <a class="btn" href={at.findings()}>
        {w.findings}
      </a>
    </p>
  );
}

function NoAlarms({ state }: { state: string }) {
  if (state === "ended") return <p class="sec dim">{w.noneEnded}</p>;
  const next = (
    <>
      <a class="btn" href={changed({ which: "ended" })}>
        {w.showEnded}
      </a>
      <a class="btn" href={at.rules()}>
        {w.rules}
      </a>
    </>
  );
  return (
    <Blank title={w.noneTitle} next={next}>
      {w.noneText}
    </Blank>
  );
}

const answer = ({ open, openCritical }: ListAlarmsReply): string => (open ? w.open(open, openCritical) : w.quiet);
