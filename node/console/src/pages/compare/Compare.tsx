// How do these meters or places differ from each other, and from a year before? The address has the whole choice.
import "./compare.css";
import { type Answer, current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { CompareReply } from "../../api/generated/heat_pb";
import { energyUnit } from "../../api/plant";
import { asked, changed, go, query } from "../../browser/address";
import type { Subject } from "../../browser/places";
import { period } from "../../format/days";
import { Answered } from "../../parts/Answered";
import { Choice } from "../../parts/Choice";
import { Head } from "../../parts/Head";
import { askedPeriod, Period } from "../../parts/heat/Period";
import { quantityName } from "../../parts/quantityNames";
import { Chart } from "./Chart";
import { subjectsIn } from "./choice";
import { EXAMPLE } from "./example";
import { Subjects } from "./Subjects";
import { Totals } from "./Totals";
import { allValues } from "./texts";
import { Values } from "./Values";
import { w } from "./words";

const EVERY_MS = 60_000;
const QUANTITIES = ["energy", "energy_per_area", "volume", "power", "flow", "supply_temp", "return_temp", "temp_difference", "room_temp"];
const STEPS = ["hour", "day", "month"] as const;

/** An answer, with the quantity that it is of: it stays on the page while that of another one is on its way. */
interface Compared {
  quantity: string;
  comparison: CompareReply;
}

export function Compare() {
  const subjects = subjectsIn(query());
  return (
    <>
      {subjects.length === 0 ? <Head title={w.title} answer={w.begin} /> : <Head title={w.title} />}
      <Subjects subjects={subjects} />
      {subjects.length > 0 && <Comparison subjects={subjects} />}
    </>
  );
}

function Comparison({ subjects }: { subjects: readonly Subject[] }) {
  const quantity = asked<string>("quantity", "energy");
  const request = {
    subjects: subjects.map(({ meter, place }) => ({ meter, selector: place })),
    quantity,
    step: asked<string>("step", ""),
    yearBefore: asked<string>("before", "") === "year",
    ...askedPeriod(),
  };
  const ask = async (options: { signal: AbortSignal }): Promise<Compared> => ({ quantity, comparison: await api.heat.compare(request, options) });
  const last = useAnswer(ask, [JSON.stringify(request), energyUnit.value], EVERY_MS);
  // While the node is away, the shell says how old the page is.
  const answer = last.failure?.kind === "away" ? last : current(last);
  const shown = answer.value?.comparison;
  const steps = STEPS.filter((step) => shown?.possibleSteps.includes(step) ?? step !== "hour");
  return (
    <>
      <div class="row wrap compare-options">
        <select
          class="in"
          name="quantity"
          aria-label={w.quantity}
          value={quantity}
          onChange={(event) => go(changed({ quantity: event.currentTarget.value, step: undefined }))}
        >
          {QUANTITIES.map((name) => (
            <option key={name} value={name}>
              {quantityName(name)}
            </option>
          ))}
        </select>
        <Choice<string> name="step" label={w.step} chosen={shown?.step ?? ""} usual="" among={steps.map((step) => [step, w[step]])} />
        <label class="row">
          <input
            type="checkbox"
            name="before"
            checked={request.yearBefore}
            onChange={(event) => go(changed({ before: event.currentTarget.checked ? "year" : undefined }))}
          />
          {w.yearBefore}
        </label>
      </div>
      <Period shown={shown} />
      <Result answer={answer} />
    </>
  );
}

function Result({ answer }: { answer: Answer<Compared> }) {
  const { failure } = answer;
  if (failure?.kind === "refused" || failure?.kind === "not-found") {
    return (
      <p class="note miss said" role="alert">
        {failure.text}
        {failure.kind === "not-found" && <span class="compare-remedy">{w.removeIt}</span>}
      </p>
    );
  }
  return (
    <Answered of={answer} example={{ quantity: "energy", comparison: EXAMPLE }}>
      {(compared) => <Shown {...compared} />}
    </Answered>
  );
}

function Shown({ quantity, comparison }: Compared) {
  if (allValues(comparison).every(({ value }) => value === undefined)) return <p class="note said">{w.noValues}</p>;
  const title = quantityName(quantity);
  return (
    <>
      <h2 class="h2 later compare-title">
        {title}{" "}
        <span class="u">
          {comparison.unit} · {period(comparison)}
        </span>
      </h2>
      <Chart comparison={comparison} title={title} />
      <Totals comparison={comparison} />
      <Values comparison={comparison} />
    </>
  );
}
