// The present state of a place: its values, its alarms, its last 24 hours, and the places within.
import "./now.css";
import { useRef } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { failureTitle } from "../../api/failure";
import type { GetHeatNowReply } from "../../api/generated/heat_pb";
import { isStale } from "../../api/status";
import { asked } from "../../browser/address";
import { atSecond, when } from "../../format/time";
import { Greyed } from "../Greyed";
import { Say } from "../Mark";
import { placeName, placesOf } from "../placeNames";
import { Controller } from "../points/Controller";
import { AlarmList } from "./AlarmList";
import { Curve } from "./Curve";
import { EXAMPLE } from "./example";
import { PresentValues } from "./PresentValues";
import { Remarks, StateName } from "./Remarks";
import { TILES_FEW, TILES_MANY, Tiles } from "./Tiles";
import { w } from "./words";

const EVERY_MS = 10_000;

/** Without a place, all that the user may see. */
export function NetworkNow({ place = "" }: { place?: string }) {
  const box = useRef<HTMLDivElement>(null);
  const limit = asked<string>("tiles", "") === "all" ? TILES_MANY : TILES_FEW;
  const { value, failure } = useAnswer((options) => api.heat.getHeatNow({ selector: place, limit, descend: true }, options), [place, limit], EVERY_MS);
  // The full screen hides what the shell says of a lost connection.
  const trouble = failure ? failureTitle(failure) : isStale.value && w.noAnswer;
  const here = placesOf(place).at(-1);
  const toggleFullScreen = () => void (document.fullscreenElement ? document.exitFullscreen() : box.current?.requestFullscreen());
  return (
    <div class={`network-now sec live ${trouble ? "outdated" : ""}`} ref={box}>
      <div class="now-head">
        <h2 class="h2">
          {here && <span class="now-place">{placeName(here.label, here.value)} · </span>}
          {place ? w.ofPlace : w.ofNetwork}
        </h2>
        {value?.total && <StateName state={value.total.state} />}
        {value && <span class="dim">{w.asOf(atSecond(value.at))}</span>}
        {value && document.fullscreenEnabled && (
          <button type="button" class="btn wide" onClick={toggleFullScreen}>
            {w.fullScreen}
          </button>
        )}
      </div>
      {trouble && (
        <p class="now-failure" role="status">
          <Say kind="late">{value ? w.notRenewed(when(value.at), trouble) : w.unknown(trouble)}</Say>
        </p>
      )}
      {value && <State place={place} now={value} />}
      {!value && !failure && (
        <Greyed>
          <PresentValues of={EXAMPLE} />
        </Greyed>
      )}
    </div>
  );
}

function State({ place, now }: { place: string; now: GetHeatNowReply }) {
  if (!now.total) return null;
  return (
    <>
      <PresentValues of={now.total} />
      <Remarks of={now.total} isComplete />
      {now.alarms.length > 0 && <AlarmList alarms={now.alarms} />}
      <Curve place={place} />
      <Tiles now={now} />
      {now.controllers.map((controller) => (
        <Controller key={controller.meter} of={controller} />
      ))}
    </>
  );
}
