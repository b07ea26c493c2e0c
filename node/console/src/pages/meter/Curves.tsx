// The charts, and how far back they go. What draws them is loaded with the first meter that somebody opens.
import type { ComponentType } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Reading } from "../../api/generated/admin_pb";
import { plantZone } from "../../api/plant";
import { now } from "../../api/status";
import { at, when } from "../../format/time";
import { Choice } from "../../parts/Choice";
import type { ChartsProps } from "./charts/Charts";
import { ofSeries } from "./long";
import { MOST } from "./readings";
import { type Span, lengthOf } from "./spans";
import { w } from "./words";

const MINUTE = 60_000;

/** Days that are over change only where something was read late. */
const SERIES_EVERY_MS = 600_000;

interface Props {
  meter: string;
  /** undefined as long as they are on their way. */
  readings?: readonly Reading[];
  span: Span;
}

/** The days of a long span; also of a shorter one with more readings than can be listed. */
function useLong({ meter, readings, span }: Props, from: number) {
  const isLong = span === "year" || (span === "month" && (readings?.length ?? 0) >= MOST);
  const ask = async (options: { signal: AbortSignal }) => (isLong ? (await api.readings.series({ meter, from }, options)).steps : undefined);
  const { value: steps, failure } = useAnswer(ask, [meter, span, isLong], SERIES_EVERY_MS);
  const newest = readings?.findLast((reading) => !reading.missed);
  const long = useMemo(() => steps && ofSeries(steps, now(), newest), [steps, newest]);
  return { isLong, long, failure };
}

export function Curves(props: Props) {
  const { readings, span } = props;
  const [loaded, setLoaded] = useState<{ Charts?: ComponentType<ChartsProps>; isLost?: boolean }>({});
  useEffect(() => {
    import("./charts/Charts").then(
      ({ Charts }) => setLoaded({ Charts }),
      () => setLoaded({ isLost: true }),
    );
  }, []);
  // The charts move on once a minute, and whenever something was read.
  const to = Math.ceil(now() / MINUTE) * MINUTE;
  const from = to - lengthOf(span, readings?.[0] && to - readings[0].slot);
  const { isLong, long, failure } = useLong(props, from);
  const shown = isLong ? long?.readings : readings;
  const { Charts, isLost } = loaded;
  return (
    <>
      <div class="between spans">
        <Choice
          name="span"
          label={w.span}
          chosen={span}
          among={[
            ["day", w.day],
            ["week", w.week],
            ["month", w.month],
            ["year", w.year],
          ]}
        />
        <span class="small faint wide">{w.fromTo(moment(from), moment(to), plantZone.value)}</span>
      </div>
      {isLost && <p class="sub">{w.noCurves}</p>}
      {isLong && !long && failure && <p class="sub">{failure.text}</p>}
      {Charts && shown ? <Charts readings={shown} used={isLong ? long?.used : undefined} from={from} to={to} /> : <div class="curves" />}
    </>
  );
}

/** Also of a day long ago. */
const moment = (ms: number): string => (when(ms).includes(":") ? when(ms) : `${when(ms)} ${at(ms)}`);
