// The charts, and how far back they go. What draws them is loaded with the first meter that somebody opens.
import type { ComponentType } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Reading } from "../../api/generated/admin_pb";
import { energyUnit } from "../../api/plant";
import { now, plantZone } from "../../format/clock";
import { when } from "../../format/time";
import { Choice } from "../../parts/Choice";
import { Points } from "../../parts/points/Points";
import type { ChartsProps } from "./charts/Charts";
import { Consumption } from "./Consumption";
import { dailyMeans, dailyUse, hourlyUse } from "./long";
import { MOST } from "./readings";
import { type Span, lengthOf, yearBegins } from "./spans";
import { w } from "./words";

const MINUTE = 60_000;

/** Days that are over change only where something was read late. */
const SERIES_EVERY_MS = 600_000;

interface Props {
  meter: string;
  /** undefined as long as they are on their way. */
  readings?: readonly Reading[];
  span: Span;
  /** Where the address names none. */
  usual: Span;
}

/** The hours of a span, its days or its months. None where `step` is undefined. */
function useSeries(meter: string, span: Span, from: number, step?: "hour" | "day" | "month") {
  const ask = async (options: { signal: AbortSignal }) => ({
    span,
    steps: step && (await api.readings.series({ meter, step, from, fillGaps: true }, options)).steps,
  });
  const { value, failure } = useAnswer(ask, [meter, span, step === "hour" && from], SERIES_EVERY_MS);
  return { steps: value?.span === span ? value.steps : undefined, failure };
}

export function Curves({ meter, readings, span, usual }: Props) {
  const [loaded, setLoaded] = useState<{ Charts?: ComponentType<ChartsProps>; isLost?: boolean }>({});
  useEffect(() => {
    import("./charts/Charts").then(
      ({ Charts }) => setLoaded({ Charts }),
      () => setLoaded({ isLost: true }),
    );
  }, []);
  // The charts move on once a minute, and whenever something was read.
  const to = Math.ceil(now() / MINUTE) * MINUTE;
  const from = span === "year" ? yearBegins(now(), plantZone.value) : to - lengthOf(span, readings?.[0] && to - readings[0].slot);
  const { steps, failure } = useSeries(meter, span, from, span === "day" ? undefined : "day");
  const months = useSeries(meter, span, from, span === "year" ? "month" : undefined).steps;
  const hours = useSeries(meter, span, from, span === "day" ? "hour" : undefined).steps;
  // Days stand for the readings of a long span; also of a shorter one with more readings than can be listed.
  const isLong = span === "year" || (span === "month" && (readings?.length ?? 0) >= MOST);
  const last = readings?.findLast((reading) => !reading.missed);
  const newest = last?.bookedAt;
  const means = useMemo(() => steps && dailyMeans(steps, now(), newest), [steps, newest]);
  const used = useMemo(() => (span === "day" ? hourlyUse(hours ?? []) : dailyUse((span === "year" ? months : steps) ?? [])), [hours, steps, months, span, energyUnit.value]);
  const shown = isLong ? means : readings;
  const { Charts, isLost } = loaded;
  return (
    <>
      <div class="between spans">
        <Choice
          name="span"
          label={w.span}
          chosen={span}
          usual={usual}
          among={[
            ["day", w.day],
            ["week", w.week],
            ["month", w.month],
            ["year", w.year],
          ]}
        />
        <span class="small faint wide">{w.fromTo(when(from), when(to), plantZone.value)}</span>
      </div>
      {last && <Points last={last} readings={readings?.filter(({ slot }) => slot >= from) ?? []} isOld={last !== readings?.at(-1)} />}
      {isLost && <p class="sub">{w.noCurves}</p>}
      {!steps && failure && <p class="sub">{failure.text}</p>}
      {Charts && shown ? <Charts readings={shown} isOfDays={isLong} used={used} step={span === "day" ? "hour" : span === "year" ? "month" : "day"} from={from} to={to} /> : <div class="curves" />}
      <Consumption meter={meter} steps={(span === "year" ? months : steps) ?? []} isOfMonths={span === "year"} />
    </>
  );
}
