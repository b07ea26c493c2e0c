// Heat on pages about something else. They show nothing until there is something to show: the Heat page says why.
import type { ComponentChildren } from "preact";
import { api } from "../../api/client";
import { at, type Subject } from "../../browser/places";
import { period } from "../../format/days";
import { FigureRow } from "./FigureRow";
import { FindingTable } from "./FindingTable";
import { useAnalysed } from "./useAnalysed";
import { w } from "./words";

const FINDINGS_SHOWN = 5;

/** The last 30 days. */
export function HeatSummary({ place, meter }: Subject) {
  const heat = useAnalysed((options) => api.heat.getHeat({ selector: place, meter, limit: 1 }, options), [place, meter]).value;
  if (!heat?.total?.figures?.days) return null;
  return (
    <Section title={w.heat(period(heat))} href={at.heat({ place, meter })} more={w.more}>
      <FigureRow heat={heat} />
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
