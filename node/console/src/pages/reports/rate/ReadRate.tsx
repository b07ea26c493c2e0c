// Chooses the period, the place and the groups of the read rate. The choice stands in the address.
import { useState } from "preact/hooks";
import { asked, changed, go } from "../../../browser/address";
import { dayText } from "../../../format/calendar";
import { now, plantZone } from "../../../format/clock";
import { type Days, lastMonth, moments } from "../../../format/days";
import { Select, useForm } from "../../../parts/Field";
import { PlaceAndDays } from "../PlaceAndDays";
import { Presets } from "../Presets";
import { groupTitles } from "./groups";
import { RateView } from "./RateView";
import { w } from "./words";

type Chosen = Record<"first" | "last" | "selector" | "group" | "second" | "third", string>;

/** The whole plant's sums by day are stored, so a large plant answers fast, too. */
const USUAL_GROUP = "day";

const groupsOf = ({ group, second, third }: Chosen): string[] => [...new Set([group, second, third].filter(Boolean))];

export function ReadRate() {
  const { first, last } = lastMonth(now(), plantZone.value);
  const [group = "", second = "", third = ""] = asked<string>("groups", USUAL_GROUP).split(",");
  const given: Chosen = { first: asked("from", first), last: asked("to", last), selector: asked("for", ""), group, second, third };
  return <Form key={JSON.stringify([given, plantZone.value])} given={given} />;
}

function Form({ given }: { given: Chosen }) {
  const [form, field, set] = useForm(given);
  const [turn, setTurn] = useState(0);
  const count = (event: Event) => {
    event.preventDefault();
    go(changed({ from: form.first, to: form.last, for: form.selector || undefined, groups: groupsOf(form).join(), page: undefined }));
    setTurn(turn + 1);
  };
  const among = [["", w.noGroup] as const, ...groupTitles()];
  const span = spanOrFault(given);
  return (
    <>
      <form class="row wrap report" onSubmit={count}>
        <PlaceAndDays field={field} />
        <Select label={w.groupBy} among={among} {...field("group")} />
        <Select label={w.thenBy} among={among} {...field("second")} />
        {(form.second || form.third) && <Select label={w.andBy} among={among} {...field("third")} />}
        <button type="submit" class="btn main">
          {w.show}
        </button>
      </form>
      <Presets set={set} />
      <div class="below read-rate">
        {typeof span === "string" ? (
          <p class="bad" role="alert">
            {span}
          </p>
        ) : (
          <RateView key={turn} span={{ ...span, selector: given.selector }} by={groupsOf(given)} days={given} />
        )}
      </div>
    </>
  );
}

function spanOrFault(days: Days): { from: number; to: number } | string {
  const span = moments(days, plantZone.value);
  const [first, last] = [dayText(days.first), dayText(days.last)];
  if (!span || span.from <= 0) return w.noDays(first, last);
  if (span.from >= span.to) return w.swapped(first, last);
  return span.from > now() ? w.ahead(first) : span;
}
