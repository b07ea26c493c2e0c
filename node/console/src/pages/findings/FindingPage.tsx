// One finding: what it costs, what shows it, where to go and what to check there.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api, because } from "../../api/client";
import { type Finding, Heat } from "../../api/generated/heat_pb";
import { energyUnit } from "../../api/plant";
import { at } from "../../browser/places";
import { findingText, kindName } from "../../codes/findings";
import { dayText } from "../../format/calendar";
import { price } from "../../format/number";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Ask } from "../../parts/Ask";
import { Facts } from "../../parts/Facts";
import { Input, useForm } from "../../parts/Field";
import { Head } from "../../parts/Head";
import { FINDINGS } from "../../parts/heat/example";
import { FindingState } from "../../parts/heat/FindingTable";
import { decimalsFor, shown } from "../../parts/heat/figures";
import { tenancyText, useTenancy } from "../../parts/household";
import { placesAround, placeText } from "../../parts/placeNames";
import { Evidence } from "./Evidence";
import { w } from "./words";

const EVERY_MS = 30_000;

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
  const isNew = finding.state === "open" && !finding.alarm?.acknowledgedAt;
  return (
    <>
      <Head title={kindName(finding.kind) || w.title} about={placeText(finding.labels)} answer={what} acts={[Heat.method.acknowledgeFinding]}>
        {isNew && <Acknowledge id={finding.id} onDone={onChange} />}
      </Head>
      <Costs finding={finding} />
      <div class="pane r finding live">
        <section>
          <Evidence finding={finding} />
        </section>
        <aside>
          <div class="panel check">
            <h2 class="h2">{w.check}</h2>
            <p>{check}</p>
          </div>
          <Where finding={finding} />
          <Progress finding={finding} />
        </aside>
      </div>
    </>
  );
}

function Costs({ finding: { cost, unit, costAmount, currency, waterM3, since } }: { finding: Finding }) {
  const cells = [
    cost > 0 && [w.heatAtStake, shown(cost, decimalsFor(unit, [cost])), unit],
    cost > 0 && costAmount && [w.money, price(costAmount), currency],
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
  // A home is compared within its building, and so is a building that does not balance.
  const building = labels.household || kind === "imbalance" ? around.find(({ label }) => label === "building") : undefined;
  const wider = building ?? around.at(-2);
  const by = kind === "poor-cooling" || kind === "swapped-sensors" ? "cooling" : undefined;
  return (
    <div class="panel">
      <h2 class="h2">{w.where}</h2>
      <Facts
        of={[tenancy && [w.household, tenancyText(tenancy)], [w.meter, link(at.meter(meter), meter)], line ? [w.line, link(at.line(line), line)] : undefined]}
      />
      <div class="row wrap acts">
        <a class="btn" href={at.heat({ meter })}>
          {w.heat}
        </a>
        {wider && (
          <a class="btn" href={at.heat({ place: wider.selector, colour: by, by })}>
            {w.neighbours}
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
          alarm && [w.alarm, link(at.alarms(), String(alarm.number))],
          alarm?.acknowledgedAt ? [w.acknowledged, when(alarm.acknowledgedAt)] : undefined,
          alarm?.note ? [w.note, alarm.note] : undefined,
        ]}
      />
      {state === "open" && <p class="small dim next">{w.closes}</p>}
    </div>
  );
}

function Acknowledge({ id, onDone }: { id: number; onDone: () => void }) {
  const [isAsking, ask] = useState(false);
  const [{ note }, field] = useForm({ note: "" });
  const act = (reason: string) => api.heat.acknowledgeFinding({ id, note }, because(reason)).then(onDone);
  return (
    <>
      <Act call={Heat.method.acknowledgeFinding} look="main" onClick={() => ask(true)}>
        {w.acknowledging}
      </Act>
      {isAsking && (
        <Ask title={w.acknowledgeTitle} sub={w.acknowledgeText} leave={w.cancel} act={w.acknowledge} onAct={act} onClose={() => ask(false)}>
          <Input label={w.noteLabel} class="ask" {...field("note")} />
        </Ask>
      )}
    </>
  );
}
