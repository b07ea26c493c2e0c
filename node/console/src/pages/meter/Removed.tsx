// A meter that is no more, but still on bills: what it counted. One without readings, or outside the user's area, is not found.
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Failure } from "../../api/failure";
import { Trouble } from "../../parts/Blank";
import { Head } from "../../parts/Head";
import { HeatSummary } from "../../parts/heat/Summaries";
import { Consumption } from "./Consumption";
import { newestReading } from "./calls";
import { Values } from "../../parts/Values";
import { w } from "./words";
import { when } from "../../format/time";

async function past(meter: string, options: { signal: AbortSignal }) {
  const [months, last] = await Promise.all([api.readings.series({ meter, step: "month", fillGaps: true }, options), newestReading(meter, options)]);
  return { months: months.steps, last };
}

export function Removed({ name, notFound }: { name: string; notFound: Failure }) {
  const { value, failure, again } = useAnswer((options) => past(name, options), [name]);
  if (!value) return failure ? <Trouble failure={failure} again={again} /> : null;
  const { months, last } = value;
  if (months.length === 0 && !last) return <Trouble failure={notFound} again={again} />;
  return (
    <>
      <Head title={name} answer={[w.removed, last && w.old(when(last.readAt))].filter(Boolean).join(" ")} />
      <Values readings={last ? [last] : []} />
      <HeatSummary meter={name} />
      <Consumption meter={name} steps={months} isOfMonths isOpen />
    </>
  );
}
