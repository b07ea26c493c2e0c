// One home, for a resident's call: how it is heated now and why not, who lives there, and what has happened to it.
import "./home.css";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import { failureTitle } from "../../../api/failure";
import type { Home as Known } from "../../../api/generated/homes_pb";
import { asked } from "../../../browser/address";
import { at } from "../../../browser/places";
import { AddMeter } from "../../../parts/AddMeter";
import { Answered } from "../../../parts/Answered";
import { CompareLink } from "../../../parts/CompareLink";
import { Head } from "../../../parts/Head";
import { HeldCommands } from "../../../parts/HeldCommands";
import { FindingTable } from "../../../parts/heat/FindingTable";
import { isHeatAsked } from "../../../parts/heat/Summaries";
import { HeatReport } from "../../../parts/heatReport/HeatReport";
import { AlarmList } from "../../../parts/now/AlarmList";
import { Curve } from "../../../parts/now/Curve";
import { Placed } from "../../../parts/Placed";
import { placeName, placesAround, placesOf } from "../../../parts/placeNames";
import { Redecode } from "../../../parts/Redecode";
import { Tools } from "../../../parts/Tools";
import { MeterTable } from "../MeterTable";
import { Relabel } from "../Relabel";
import { w as plant } from "../words";
import { EXAMPLE } from "./example";
import { History } from "./History";
import { NoHome, namesNoHome } from "./NoHome";
import { LastValues, Resident, Room } from "./Panels";
import { Statements } from "./Statements";
import { Verdict } from "./Verdict";
import { w } from "./words";

const EVERY_MS = 10_000;

/** Whether the address asks for one home. A selector with a wildcard may have several. */
export const isHome = (selector: string): boolean =>
  asked<string>("as", "") === "home" || (placesOf(selector).at(-1)?.label === "household" && !selector.includes("*"));

export function Home({ selector }: { selector: string }) {
  const home = useAnswer((options) => api.homes.getHome({ selector }, options), [selector], EVERY_MS);
  if (home.failure && namesNoHome(home.failure)) return <NoHome failure={home.failure} />;
  const around = home.value ? placesAround(home.value.place) : placesOf(selector);
  const here = around.at(-1);
  const labels = Object.fromEntries(around.map(({ label, value }) => [label, value]));
  const place = here?.selector ?? selector;
  return (
    <section class="one-home">
      <a class="back link small" href={at.plant()}>
        {plant.back}
      </a>
      <Placed around={around.slice(0, -1)}>
        <Head title={here ? placeName(here.label, here.value) : selector}>
          <CompareLink place={place} />
          <AddMeter labels={labels} />
        </Head>
      </Placed>
      {home.value && home.failure && (
        <p class="note said" role="status">
          {w.notRenewed(failureTitle(home.failure))}
        </p>
      )}
      <Answered of={home} example={EXAMPLE}>
        {(known) => <About home={known} onChanged={home.again} />}
      </Answered>
      {home.value && (
        <div class="network-now">
          <Curve place={place} />
        </div>
      )}
      <MeterTable selector={place} />
      <PastHeat place={place} />
      <Tools class="sec">
        <div class="row wrap">
          <a class="btn" href={`${at.commands()}?${new URLSearchParams({ for: place })}`}>
            {plant.commands}
          </a>
          <Relabel place={place} onChanged={home.again} />
          <Redecode place={place} />
        </div>
      </Tools>
    </section>
  );
}

/** Folded, so that no mean of past days is taken for a present value. */
function PastHeat({ place }: { place: string }) {
  const [isOpen, setOpen] = useState(isHeatAsked);
  return (
    <details class="folded sec past-heat" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{w.pastHeat}</summary>
      {isOpen && <HeatReport place={place} />}
    </details>
  );
}

function About({ home, onChanged }: { home: Known; onChanged: () => void }) {
  return (
    <>
      <Verdict home={home} />
      <HeldCommands commands={home.history.flatMap(({ command }) => command ?? [])} onChanged={onChanged} />
      <div class="home-panels live">
        <Resident home={home} />
        {home.room && <Room room={home.room} />}
        {home.now && <LastValues now={home.now} />}
      </div>
      {home.alarms.length > 0 && (
        <Part title={w.alarms}>
          <AlarmList alarms={home.alarms} />
        </Part>
      )}
      {home.findings.length > 0 && (
        <Part title={w.findings}>
          <FindingTable findings={home.findings} />
        </Part>
      )}
      {home.statements.length > 0 && (
        <Part title={w.statements}>
          <Statements statements={home.statements} />
        </Part>
      )}
      {home.history.length > 0 && (
        <Part title={w.history}>
          <History events={home.history} />
        </Part>
      )}
    </>
  );
}

function Part({ title, children }: { title: string; children: ComponentChildren }) {
  return (
    <div class="sec">
      <h2 class="h2">{title}</h2>
      {children}
    </div>
  );
}
