// What else somebody who begins his day wants to know.
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { StatusReply } from "../../api/generated/admin_pb";
import { keep, kept } from "../../browser/kept";
import { at } from "../../browser/places";
import { actionName, heldStateName } from "../../codes/actions";
import { doubtName } from "../../codes/doubts";
import { eventText } from "../../codes/events";
import { now, plantZone } from "../../format/clock";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { dayBegins, dayNumber } from "../../format/zoned";
import { Facts } from "../../parts/Facts";
import { isOfCluster, problemsOf } from "./ClusterLine";
import { w } from "./words";

const REFRESHED_MS = 60_000;
const DOUBTS_LOOKED_AT = 1_000;
const COMMAND_DAYS = 7;
const SHOWN = 4;

export function Below({ status }: { status: StatusReply }) {
  return (
    <div class="three sec live">
      <Doubts />
      <Commands />
      {problemsOf(status, false).some(isOfCluster) && <Happened status={status} />}
    </div>
  );
}

function Section({ title, rows, none }: { title: string; rows: [ComponentChildren, ComponentChildren][]; none: string }) {
  return (
    <section>
      <h2 class="h2">{title}</h2>
      {rows.length ? <Facts of={rows} class="wide-names" /> : <p class="small dim">{none}</p>}
    </section>
  );
}

/** How many readings since midnight have which doubt. */
async function doubts(signal: AbortSignal): Promise<[string, number][]> {
  const midnight = dayBegins(dayNumber(now(), plantZone.value), plantZone.value);
  const { readings } = await api.readings.list({ from: midnight, flagged: true, limit: DOUBTS_LOOKED_AT }, { signal });
  const counts = new Map<string, number>();
  for (const doubt of readings.flatMap((reading) => reading.doubts)) counts.set(doubt, (counts.get(doubt) ?? 0) + 1);
  return [...counts].sort((a, b) => b[1] - a[1]);
}

function Doubts() {
  const found = useAnswer(({ signal }) => doubts(signal), [plantZone.value], REFRESHED_MS);
  const count = (n: number) => (n >= DOUBTS_LOOKED_AT ? `≥ ${number(n)}` : number(n));
  const rows = (found.value ?? []).slice(0, SHOWN).map(([doubt, n]) => [doubtName(doubt), count(n)] as [string, string]);
  return <Section title={w.doubts} rows={rows} none={found.value ? w.noDoubts : "–"} />;
}

function Commands() {
  const found = useAnswer((options) => api.commands.listSubmissions({ from: now() - COMMAND_DAYS * 86_400_000, limit: SHOWN }, options), [], REFRESHED_MS);
  const { running = [], submissions = [] } = found.value ?? {};
  const rows = [...running, ...submissions].slice(0, SHOWN).flatMap(({ batch, meter }): [ComponentChildren, string][] => {
    if (!batch) return [];
    const { id, action, selector, meters, states, askedAt, hold } = batch;
    const open = (states.queued ?? 0) + (states.running ?? 0);
    const what = (
      <a class="link" href={`${at.commands()}/${id}`}>
        {[actionName(action), meter || selector].filter(Boolean).join(", ")}
      </a>
    );
    if (meters === 1) return [[what, `${heldStateName(Object.keys(states).join(), hold)} ${when(askedAt)}`]];
    if (hold) return [[what, heldStateName("queued", hold)]];
    return [[what, open ? w.ended(meters - open, meters) : when(askedAt)]];
  });
  return <Section title={w.commands} rows={rows} none={found.value ? w.noCommands : "–"} />;
}

/** The events of the cluster, which may explain its problems: those since this browser showed the page before; the newest where there are none. */
function Happened({ status }: { status: StatusReply }) {
  const [looked] = useState(() => Number(kept("looked") ?? 0));
  useEffect(() => () => keep("looked", String(now())), []);
  const fresh = status.events.filter((event) => event.at > looked);
  const events = (looked && fresh.length ? fresh : status.events).slice(0, SHOWN);
  const rows = events.map((event) => [eventText(event), when(event.at)] as [string, string]);
  return <Section title={looked && fresh.length ? w.sinceLook(when(looked)) : w.happened} rows={rows} none={w.nothing} />;
}
