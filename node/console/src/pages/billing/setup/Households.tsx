// The list of homes, with those that would spoil a run: not entered, or without a meter.
import { useState } from "preact/hooks";
import { current, useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import { Billing } from "../../../api/generated/billing_pb";
import { asked, changed } from "../../../browser/address";
import { at } from "../../../browser/places";
import { Act } from "../../../parts/Act";
import { Answered } from "../../../parts/Answered";
import { Choice } from "../../../parts/Choice";
import { Head } from "../../../parts/Head";
import { Pager } from "../../../parts/Pager";
import { Building } from "../building/Building";
import { w as building } from "../building/words";
import { HOUSEHOLDS } from "../example";
import { Find } from "../../../parts/Find";
import { wanted } from "../Paged";
import { w as billing } from "../words";
import { HouseholdTable } from "./HouseholdTable";
import { SetHousehold } from "./SetHousehold";
import { onlyName, w } from "./words";

const SET = Billing.method.setHousehold;
/** The cluster lists these only by place. */
const ODD = ["not-entered", "no-meter"] as const;
const FILTERS = ["", "vacant", ...ODD] as const;

export function Households() {
  const place = asked("place", "");
  return asked<string>("edit", "") === "flats" ? <Building key={place} selector={place} line={asked("line", "")} /> : <HouseholdList />;
}

function HouseholdList() {
  const only = FILTERS.find((filter) => filter === asked<string>("only", "")) ?? "";
  const odd = ODD.find((kind) => kind === only);
  const request = { only, ...wanted(), ...(odd && { sort: "" }) };
  const [turn, setTurn] = useState(0);
  const households = useAnswer((options) => api.billing.listHouseholds(request, options), [JSON.stringify(request), turn]);
  const [isAdding, setAdding] = useState(false);
  const again = () => {
    setAdding(false);
    setTurn(turn + 1);
  };
  return (
    <>
      <Head title={billing.households} answer={w.householdsText} acts={[SET]}>
        <a class="btn" href={`${at.billing("import")}&kind=households`}>
          {w.fromFile}
        </a>
        <a class="btn" href={at.flats()}>
          {building.enter}
        </a>
        <Act call={SET} look="main" onClick={() => setAdding(true)}>
          {w.addHousehold}
        </Act>
      </Head>
      <section class="stack billing-top live">
        {ODD.map((kind) => (
          <Hint key={kind} only={kind} turn={turn} isListed={kind === only} />
        ))}
        <div class="row wrap billing-filters">
          <Find label={billing.findStatement} />
          <Choice name="only" label={billing.shown} chosen={only} among={FILTERS.map((filter) => [filter, onlyName(filter)])} />
        </div>
        <Answered of={current(households)} example={HOUSEHOLDS}>
          {({ households, total }) => (
            <>
              {total === 0 ? (
                <p class="dim">{request.search || only ? billing.nothingFound : w.noHouseholds}</p>
              ) : (
                <HouseholdTable households={households} isSortable={!odd} onChange={again} />
              )}
              <Pager total={total} />
            </>
          )}
        </Answered>
      </section>
      {isAdding && <SetHousehold onClose={again} />}
    </>
  );
}

function Hint({ only, turn, isListed }: { only: (typeof ODD)[number]; turn: number; isListed: boolean }) {
  const count = useAnswer((options) => api.billing.listHouseholds({ only, limit: 1 }, options), [turn]).value?.total;
  if (!count) return null;
  return (
    <p class="note late billing-note billing-hint">
      {w[only](count)}{" "}
      {!isListed && (
        <a class="link" href={changed({ only, page: undefined, q: undefined })}>
          {w.showThem}
        </a>
      )}
    </p>
  );
}
