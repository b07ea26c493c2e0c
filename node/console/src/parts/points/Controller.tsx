// A controller on the page of its station: its present values, and their last 24 hours.
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { ControllerNow } from "../../api/generated/heat_pb";
import { at } from "../../browser/places";
import { now } from "../../format/clock";
import { ago, when } from "../../format/time";
import { Say } from "../Mark";
import { Values } from "../Values";
import { Points } from "./Points";
import { w } from "./words";

const DAY_MS = 86_400_000;
const EVERY_MS = 60_000;
/** A day of readings every minute. */
const READINGS_MAX = 1_440;

export function Controller({ of: { meter, reading, isStale } }: { of: ControllerNow }) {
  const day = useAnswer((options) => api.readings.list({ meter, from: now() - DAY_MS, limit: READINGS_MAX }, options), [meter], EVERY_MS);
  const listed = (day.value?.readings ?? []).toSorted((one, other) => one.bookedAt - other.bookedAt);
  const isNewer = reading && reading.bookedAt > (listed.at(-1)?.bookedAt ?? now() - DAY_MS);
  return (
    <section class="controller">
      <div class="now-head">
        <h3 class="h2">
          {w.controller}{" "}
          <a class="link" href={at.meter(meter)}>
            {meter}
          </a>
        </h3>
        {reading && (isStale ? <Say kind="late">{w.stale(when(reading.readAt))}</Say> : <span class="dim">{w.readAt(ago(reading.readAt))}</span>)}
      </div>
      {!reading && <p class="sub">{w.never}</p>}
      {reading && <Values readings={[...listed.filter(({ bookedAt }) => bookedAt < reading.bookedAt), reading]} />}
      {reading && <Points last={reading} readings={isNewer ? [...listed, reading] : listed} isOld={isStale} />}
    </section>
  );
}
