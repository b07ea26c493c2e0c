// Chooses which flagged readings are listed. The choice stands in the address.
import { useState } from "preact/hooks";
import { asked, changed, go } from "../../browser/address";
import { doubtName } from "../../codes/doubts";
import { DOUBTS } from "../../codes/generated/words";
import { now, plantZone } from "../../format/clock";
import { lastSevenDays, moments } from "../../format/days";
import { Select, useForm } from "../../parts/Field";
import { FlaggedList } from "./FlaggedList";
import { PlaceAndDays } from "./PlaceAndDays";
import { w } from "./words";

type Chosen = Record<"first" | "last" | "selector" | "flag", string>;

export function Flagged() {
  const { first, last } = lastSevenDays(now(), plantZone.value);
  const given: Chosen = { first: asked("from", first), last: asked("to", last), selector: asked("for", ""), flag: asked("flag", "") };
  return <Search key={JSON.stringify([given, plantZone.value])} given={given} />;
}

function Search({ given }: { given: Chosen }) {
  const [form, field] = useForm(given);
  const [turn, setTurn] = useState(0);
  const find = (event: Event) => {
    event.preventDefault();
    go(changed({ from: form.first, to: form.last, for: form.selector || undefined, flag: form.flag || undefined }));
    setTurn(turn + 1);
  };
  const span = moments(given, plantZone.value);
  const flags = Object.keys(DOUBTS).map((flag) => [flag, doubtName(flag)] as const);
  return (
    <>
      <form class="row wrap report" onSubmit={find}>
        <PlaceAndDays field={field} />
        <Select label={w.flag} class="flag" among={[["", w.anyFlag], ...flags]} {...field("flag")} />
        <button type="submit" class="btn main">
          {w.find}
        </button>
      </form>
      <div class="below">
        {span && span.from < span.to ? (
          <FlaggedList key={turn} {...span} selector={given.selector} flag={given.flag} />
        ) : (
          <p class="bad" role="alert">
            {w.wrongDays}
          </p>
        )}
      </div>
    </>
  );
}
