// What the silent meters have in common, the largest first: each row is one layer of the chart above, on the same hours.
import type { ComponentChildren } from "preact";
import type { Silence } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { causeStep, causeTitle } from "../../codes/causes";
import { capital } from "../../codes/problems";
import { number } from "../../format/number";
import { at as clockAt, when } from "../../format/time";
import { Drawing } from "../../parts/Drawing";
import type { Hours } from "./history";
import { w } from "./words";

const ROW = 32;

interface Props {
  causes: readonly Silence[];
  past?: Hours;
  /** The cause that somebody points at. */
  onLight: (index: number | undefined) => void;
}

export function Causes({ causes, past, onLight }: Props) {
  if (causes.length === 0) return null;
  const most = Math.max(1, ...causes.map((cause) => cause.meters));
  return (
    <>
      <h2 class="h2 why later">{causes.some(({ code }) => code === "causes-not-listed") ? w.whyMany : w.why(causes.length)}</h2>
      {causes.map((cause, index) => (
        <a
          key={`${cause.code} ${cause.subject}`}
          class="cause"
          href={at.missing(cause.subject)}
          onMouseEnter={() => onLight(index)}
          onFocus={() => onLight(index)}
          onMouseLeave={() => onLight(undefined)}
          onBlur={() => onLight(undefined)}
        >
          <div class="what" style={{ "--figures": number(most).length }}>
            <span class={`n ${cause.meters ? "" : "faint"}`}>{number(cause.meters)}</span>
            <span class="t">{causeTitle(cause, capital(`${cause.subject}: ${cause.why}`))}</span>
            <span class="d">{details(cause)}</span>
            <span class="step">{causeStep(cause, capital(cause.remedy))}</span>
          </div>
          <Drawing height={ROW}>{(width) => past && <Since cause={cause} past={past} most={most} width={width} />}</Drawing>
        </a>
      ))}
    </>
  );
}

function details({ lines, since, examples }: Silence): ComponentChildren {
  const where = since ? w.since(lines, when(since)) : w.on(lines);
  return examples.length > 1 ? w.such(where, <span class="nowrap">{examples[0]}</span>) : where;
}

/** From the first slot that was missed until now; it is the taller the more meters are silent. */
function Since({ cause, past, most, width }: { cause: Silence; past: Hours; most: number; width: number }) {
  const ends = past.begins + past.columns.length * past.columnMs;
  const isOld = cause.since < past.begins;
  const tall = Math.round(4 + 24 * Math.sqrt(cause.meters / most));
  const left = isOld ? 0 : Math.round(((cause.since - past.begins) / (ends - past.begins)) * width);
  return (
    <>
      <path class="ax0" d={`M0 ${ROW / 2}.5H${left}`} />
      <rect
        class={`k-missed ${isOld ? "old" : ""}`}
        x={left}
        y={(ROW - tall) / 2}
        width={Math.max(2, width - left)}
        height={tall}
        rx="1"
      />
      {left > 60 && (
        <text x={left - 8} y="12" text-anchor="end">
          {clockAt(cause.since)}
        </text>
      )}
    </>
  );
}
