// How much heat went where, how well was the water cooled, and is that the weather? A part of the pages of places and meters.
import "./heatReport.css";
import type { ComponentChildren } from "preact";
import { api } from "../../api/client";
import type { GetHeatReply } from "../../api/generated/heat_pb";
import { at, type Subject } from "../../browser/places";
import { FigureRow } from "../heat/FigureRow";
import { askedPeriod, Period } from "../heat/Period";
import { Rooms } from "../heat/Rooms";
import { CatchingUp, useAnalysed } from "../heat/useAnalysed";
import { Analyse } from "./Analyse";
import { answer, remarks } from "./answer";
import { Charts } from "./Charts";
import { Homes } from "./Homes";
import { Places } from "./Places";
import { askedOffset, pageSize } from "./pages";
import { Unit } from "./Unit";
import { w } from "./words";

export function HeatReport({ place = "", meter = "" }: Subject) {
  const request = { selector: place, meter, offset: askedOffset(), limit: pageSize(place), ...askedPeriod() };
  const { value: heat, failure, again } = useAnalysed((options) => api.heat.getHeat(request, options), [JSON.stringify(request)]);
  if (heat && !heat.analysis?.lastDay) return <NotYet heat={heat} />;
  return (
    <Frame isBusy={!heat && !failure}>
      <p class="sub answer">{heat ? answer(heat) : failure?.text}</p>
      <Period shown={heat} />
      {heat && <Shown heat={heat} subject={{ place, meter }} />}
      {heat?.analysis && (
        <details class="folded heat-settings">
          <summary>{w.settings}</summary>
          <Analyse analysis={heat.analysis} place={meter ? `name=${meter}` : place} onAsked={again}>
            <Unit />
          </Analyse>
        </details>
      )}
    </Frame>
  );
}

function Frame({ isBusy = false, children }: { isBusy?: boolean; children: ComponentChildren }) {
  return (
    <div class="sec heat-report" aria-busy={isBusy}>
      <h2 class="h2">{w.title}</h2>
      {children}
    </div>
  );
}

function Shown({ heat, subject }: { heat: GetHeatReply; subject: Subject }) {
  const hasOnlyRooms = heat.total?.figures?.rooms && !heat.total.figures.days;
  const hasHomes = heat.homes.length > 0;
  return (
    <>
      <div class="summary">{!hasOnlyRooms && <FigureRow heat={heat} isCompared />}</div>
      <p class="small dim heat-remarks">{remarks(heat).join(" ")}</p>
      <Rooms rooms={heat.total?.figures?.rooms} />
      <CatchingUp analysis={heat.analysis} />
      {hasHomes && <Homes heat={heat} />}
      {heat.days.length > 1 && <Charts heat={heat} subject={subject} />}
      <Places heat={heat} />
    </>
  );
}

function NotYet({ heat }: { heat: GetHeatReply }) {
  return (
    <Frame>
      <CatchingUp analysis={heat.analysis} />
      <p class="dim">
        {w.notYetText}{" "}
        <a class="link" href={at.billing("import")}>
          {w.importHistory}
        </a>
      </p>
    </Frame>
  );
}
