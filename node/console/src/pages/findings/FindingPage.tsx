// One finding: what it costs, what shows it, where to go and what to check there.
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Meters } from "../../api/generated/admin_pb";
import { type Finding, Heat } from "../../api/generated/heat_pb";
import { energyUnit } from "../../api/plant";
import { go } from "../../browser/address";
import { at } from "../../browser/places";
import { BUILDING_KINDS, findingText, kindName } from "../../codes/findings";
import { dayText } from "../../format/calendar";
import { price } from "../../format/number";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Facts } from "../../parts/Facts";
import { Head } from "../../parts/Head";
import { FINDINGS } from "../../parts/heat/example";
import { FindingState } from "../../parts/heat/FindingTable";
import { decimalsFor, shown } from "../../parts/heat/figures";
import { tenancyText, useTenancy } from "../../parts/household";
import { placesAround, placeText } from "../../parts/placeNames";
import { Evidence } from "./Evidence";
import { FindingActs } from "./FindingActs";
import { Visits } from "./Visits";
import { w } from "./words";

const EVERY_MS = 30_000;
const ROOM_KINDS = ["cold-home", ...BUILDING_KINDS];
const COOLING_KINDS = ["poor-cooling", "swapped-sensors", "sensor-drift"];

export function FindingPage({ id }: { id: number }) {
  const finding = useAnswer((options) => api.heat.getFinding({ id }, options), [energyUnit.value], EVERY_MS);
  return (
    <>
      <nav class="crumbs" aria-label={w.title}>
        <a href={at.findings()}>{w.title}</a>
      </nav>
      <Answered of={finding} example={{ ...FINDINGS.findings[0]!, kind: "" }}>
        {(known) => <Known finding={known} onChange={finding.again} />}
      </Answered>
    </>
  );
}

function Known({ finding, onChange }: { finding: Finding; onChange: () => void }) {
  const [what, check] = findingText(finding);
  return (
    <>
      <Head title={kindName(finding.kind) || w.title} about={placeText(finding.labels)} answer={what} acts={[Heat.method.acknowledgeFinding]}>
        <FindingActs finding={finding} onDone={onChange} />
      </Head>
      {finding.state !== "open" && (
        <p class="b answer">
          <FindingState finding={finding} />
        </p>
      )}
      <Costs finding={finding} />
      <div class="pane r finding live">
        <div class="panel check">
          <h2 class="h2">{w.check}</h2>
          <p>{check}</p>
          {!BUILDING_KINDS.includes(finding.kind) && (
            <div class="acts">
              <Act call={Meters.method.import} onClick={() => go(at.exchange(finding.meter))}>
                {w.exchange}
              </Act>
            </div>
          )}
        </div>
        <section>
          <Evidence finding={finding} />
        </section>
        <aside>
          <Visits visits={finding.visits} />
          <Where finding={finding} />
          <Progress finding={finding} />
        </aside>
      </div>
    </>
  );
}

function Costs({ finding: { cost, unit, costAmount, customerCost, currency, waterM3, since } }: { finding: Finding }) {
  const cells = [
    cost > 0 && [w.heatAtStake, shown(cost, decimalsFor(unit, [cost])), unit],
    cost > 0 && costAmount && [w.money, price(costAmount), currency],
    customerCost && [w.customerCost, price(customerCost), currency],
    waterM3 > 0 && [w.water, shown(waterM3, decimalsFor("m³", [waterM3])), "m³"],
    [w.since, dayText(since)],
  ];
  return (
    <dl class="vals live">
      {cells.filter(Array.isArray).map(([name, value, unit]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>
            {value}
            <span class="u">{unit}</span>
          </dd>
        </div>
      ))}
    </dl>
  );
}

const link = (href: string, text: string) => (
  <a class="link" href={href}>
    {text}
  </a>
);

function Where({ finding: { labels, meter, line, kind } }: { finding: Finding }) {
  const tenancy = useTenancy(labels);
  const around = placesAround(labels);
  // A home is compared within its building, and so are the homes of a building that is at fault.
  const isOfRooms = ROOM_KINDS.includes(kind);
  const building = labels.household || isOfRooms || kind === "imbalance" ? around.find(({ label }) => label === "building") : undefined;
  const wider = building ?? around.at(-2);
  const by = isOfRooms ? "room" : COOLING_KINDS.includes(kind) ? "cooling" : undefined;
  const here = around.at(-1);
  return (
    <div class="panel">
      <h2 class="h2">{w.where}</h2>
      <Facts
        of={[
          here && [w.place, link(at.plant(here.selector), placeText(labels, 2))],
          tenancy && [w.household, tenancyText(tenancy)],
          [w.meter, link(at.meter(meter), meter)],
          line ? [w.line, link(at.line(line), line)] : undefined,
        ]}
      />
      <div class="row wrap acts">
        {!isOfRooms && (
          <a class="btn" href={at.heat({ meter })}>
            {w.heat}
          </a>
        )}
        {wider && (
          <a class="btn" href={at.heat({ place: wider.selector, colour: by, by })}>
            {BUILDING_KINDS.includes(kind) ? w.homes : w.neighbours}
          </a>
        )}
      </div>
    </div>
  );
}

function Progress({ finding }: { finding: Finding }) {
  const { alarm, openedAt, state } = finding;
  return (
    <div class="panel">
      <h2 class="h2">{w.progress}</h2>
      <Facts
        of={[
          [w.state, <FindingState key="state" finding={finding} />],
          [w.found, when(openedAt)],
          alarm?.acknowledgedAt ? [w.acknowledged, when(alarm.acknowledgedAt)] : undefined,
          alarm?.note ? [w.note, alarm.note] : undefined,
        ]}
      />
      {state === "open" && <p class="small dim next">{w.closes}</p>}
    </div>
  );
}
