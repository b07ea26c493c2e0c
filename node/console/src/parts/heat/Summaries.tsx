// Heat on pages about something else. They show nothing until there is something to show.
import type { ComponentChildren } from "preact";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { energyUnit } from "../../api/plant";
import { asked } from "../../browser/address";
import { at, type Subject } from "../../browser/places";
import { BUILDING_KINDS } from "../../codes/findings";
import { period } from "../../format/days";
import { HeatReport } from "../heatReport/HeatReport";
import { placesAround } from "../placeNames";
import { FigureRow } from "./FigureRow";
import { FindingTable } from "./FindingTable";
import { Rooms } from "./Rooms";
import { useAnalysed } from "./useAnalysed";
import { w } from "./words";

const FINDINGS_SHOWN = 5;

/** Whether the address asks for all about the heat of its place or meter. */
export const isHeatAsked = (): boolean => asked<string>("show", "") === "heat";

/** The last 30 days, or the whole report where the address asks for it. */
export function HeatSummary(subject: Subject) {
  return isHeatAsked() ? <HeatReport {...subject} /> : <LastDays {...subject} />;
}

function LastDays({ place, meter }: Subject) {
  const heat = useAnalysed((options) => api.heat.getHeat({ selector: place, meter, limit: 1 }, options), [place, meter]).value;
  const figures = heat?.total?.figures;
  if (!heat || !(figures?.days || figures?.rooms)) return null;
  return (
    <Section title={figures.days > 0 ? w.heat(period(heat)) : period(heat)} href={at.heat({ place, meter })} more={w.more}>
      {figures.days > 0 && <FigureRow heat={heat} />}
      <Rooms rooms={figures.rooms} />
    </Section>
  );
}

export function TopFindings({ place, meter }: Subject) {
  const found = useAnalysed((options) => api.heat.listFindings({ selector: place, meter, limit: FINDINGS_SHOWN }, options), [place, meter]).value;
  if (!found?.total) return null;
  return (
    <Section title={w.first} href={at.findings({ place, meter })} more={found.total > found.findings.length ? w.all(found.total) : w.workList}>
      <FindingTable findings={found.findings} />
    </Section>
  );
}

/** What is wrong with the rooms of the building in which a home lies. */
export function BuildingFindings({ labels }: { labels: Readonly<Record<string, string>> }) {
  const place = labels.household && placesAround(labels).find(({ label }) => label === "building")?.selector;
  const ask = (options: { signal: AbortSignal }) =>
    Promise.all(place ? BUILDING_KINDS.map((kind) => api.heat.listFindings({ selector: place, kind }, options)) : []);
  const findings = useAnswer(ask, [place, energyUnit.value]).value?.flatMap((found) => found.findings) ?? [];
  if (findings.length === 0) return null;
  return (
    <Section title={w.ofBuilding} href={at.findings({ place })} more={w.workList}>
      <FindingTable findings={findings} />
    </Section>
  );
}

function Section({ title, href, more, children }: { title: string; href: string; more: string; children: ComponentChildren }) {
  return (
    <div class="sec summary">
      <div class="between">
        <h2 class="h2">{title}</h2>
        <a class="link small" href={href}>
          {more}
        </a>
      </div>
      {children}
    </div>
  );
}
