// One alarm: what is wrong, how it came about, and who looks after it.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { type Alarm, Alarms } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { alarmText } from "../../codes/alarms";
import { exactly, when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Facts } from "../../parts/Facts";
import { Head } from "../../parts/Head";
import { Say } from "../../parts/Mark";
import { placesAround, placeText } from "../../parts/placeNames";
import { Sentence } from "../../parts/Sentence";
import { severityName } from "../../parts/severity";
import { Acknowledge } from "./Acknowledge";
import { Curve } from "./Curve";
import { EXAMPLE } from "./example";
import { SilenceDialog } from "./Silences";
import { markOf, stateText } from "./state";
import { w } from "./words";

const EVERY_MS = 5_000;

const selectorOf = ({ place }: Alarm): string | undefined => placesAround(place).at(-1)?.selector;

export function AlarmPage({ name }: { name: string }) {
  // No alarm has the number 0.
  const number = /^\d{1,15}$/.test(name) ? Number(name) : 0;
  const alarm = useAnswer((options) => api.alarms.get({ number }, options), [number], EVERY_MS);
  return (
    <>
      <nav class="crumbs" aria-label={w.alarm(name)}>
        <a href={at.alarms()}>{w.title}</a>
        <a href={at.alarm(number)}>{w.alarm(name)}</a>
      </nav>
      <Answered of={alarm} example={EXAMPLE.alarms[0]!}>
        {(known) => <Shown alarm={known} onChanged={alarm.again} />}
      </Answered>
    </>
  );
}

function Shown({ alarm, onChanged }: { alarm: Alarm; onChanged: () => void }) {
  const [dialog, open] = useState<"acknowledge" | "silence">();
  const close = () => {
    open(undefined);
    onChanged();
  };
  const [what, remedy] = alarmText(alarm);
  const isOpen = alarm.state === "open";
  return (
    <>
      <Head title={what} acts={isOpen ? [Alarms.method.acknowledge] : []}>
        {isOpen && !alarm.acknowledgedAt && (
          <Act call={Alarms.method.acknowledge} look="main" onClick={() => open("acknowledge")}>
            {w.acknowledge}
          </Act>
        )}
        {isOpen && (
          <Act call={Alarms.method.silence} onClick={() => open("silence")}>
            {w.silence}
          </Act>
        )}
      </Head>
      <p class="alarm-state live" role="status">
        <Say kind={markOf(alarm)}>
          <b>{isOpen ? severityName(alarm.severity) : w.ended}</b>
        </Say>
        <span>{isOpen && alarm.acknowledgedAt ? w.acknowledged(stateText(alarm)) : stateText(alarm)}</span>
        {alarm.silencedUntil > 0 && <span class="dim">{w.silencedUntil(when(alarm.silencedUntil))}</span>}
      </p>
      <div class="pane r alarm">
        <section class="stack">
          {alarm.code === "rule-broken" && (
            <div>
              <Curve alarm={alarm} />
            </div>
          )}
          {isOpen && (
            <div>
              <h2 class="h2">{w.next}</h2>
              <Sentence text={remedy} />
            </div>
          )}
        </section>
        <aside>
          <Details alarm={alarm} />
        </aside>
      </div>
      {dialog === "acknowledge" && <Acknowledge alarm={alarm} onClose={close} />}
      {dialog === "silence" && <SilenceDialog alarms={[alarm]} selector={selectorOf(alarm)} code={alarm.code} onClose={close} />}
    </>
  );
}

function Details({ alarm }: { alarm: Alarm }) {
  const { rule, level, name, finding } = alarm.parameters;
  const selector = selectorOf(alarm);
  const link = (href: string, text: string) => (
    <a class="link" href={href}>
      {text}
    </a>
  );
  return (
    <Facts
      class="panel left"
      of={[
        selector ? [w.place, link(at.plant(selector), placeText(alarm.place))] : undefined,
        level === "meter" && name ? [w.meter, link(at.meter(name), name)] : undefined,
        rule ? [w.rule, link(at.rules(), rule)] : undefined,
        finding ? [w.what, link(at.finding(finding), w.evidence)] : undefined,
        [w.since, exactly(alarm.since)],
        [w.opened, exactly(alarm.openedAt)],
        alarm.acknowledgedAt ? [w.handled, w.by(alarm.acknowledgedBy, exactly(alarm.acknowledgedAt))] : undefined,
        alarm.note ? [w.note, alarm.note] : undefined,
        alarm.endedAt ? [w.endedAt, exactly(alarm.endedAt)] : undefined,
      ]}
    />
  );
}
