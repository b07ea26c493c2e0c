// How much heat went where, how well was the water cooled, and is that the weather? The same page from plant to meter.
import "./heat.css";
import { api } from "../../api/client";
import type { GetHeatReply } from "../../api/generated/heat_pb";
import { asked } from "../../browser/address";
import { at, type Subject } from "../../browser/places";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { CompareLink } from "../../parts/CompareLink";
import { Head } from "../../parts/Head";
import { Crumbs, wholePlant } from "../../parts/heat/Crumbs";
import { HEAT } from "../../parts/heat/example";
import { Within } from "../../parts/heat/Within";
import { FigureRow } from "../../parts/heat/FigureRow";
import { askedPeriod, Period } from "../../parts/heat/Period";
import { Rooms } from "../../parts/heat/Rooms";
import { TopFindings } from "../../parts/heat/Summaries";
import { CatchingUp, useAnalysed } from "../../parts/heat/useAnalysed";
import { tenancyText, useTenancy } from "../../parts/household";
import { placeName, placesAround, placesOf } from "../../parts/placeNames";
import { Analyse } from "./Analyse";
import { answer, remarks } from "./answer";
import { Charts } from "./Charts";
import { Homes } from "./Homes";
import { Places } from "./Places";
import { askedOffset, pageSize } from "./pages";
import { Unit } from "./Unit";
import { w } from "./words";

export function Heat() {
  const [place, meter] = [asked<string>("place", ""), asked<string>("meter", "")];
  return <HeatOf key={`${place} ${meter}`} place={place} meter={meter} />;
}

function HeatOf({ place, meter }: Required<Subject>) {
  const request = { selector: place, meter, offset: askedOffset(), limit: pageSize(place), ...askedPeriod() };
  const heat = useAnalysed((options) => api.heat.getHeat(request, options), [JSON.stringify(request)]);
  const labels = heat.value?.total?.place ?? {};
  const tenancy = useTenancy(labels.household ? labels : {});
  if (heat.value && !heat.value.analysis?.lastDay) return <NotYet heat={heat.value} />;
  const steps = meter ? placesAround(labels) : placesOf(place);
  const here = meter ? undefined : steps.at(-1);
  const title = meter || (here ? placeName(here.label, here.value) : place || wholePlant());
  return (
    <>
      <Crumbs around={place || meter ? steps.filter((step) => step !== here) : undefined}>
        <Head title={title} about={tenancy && tenancyText(tenancy)} answer={heat.value && answer(heat.value)}>
          {!meter && <Within place={place} />}
          <a class="btn" href={meter ? at.meter(meter) : at.plant(place)}>
            {meter ? w.meterPage : w.readings}
          </a>
          <CompareLink place={place} meter={meter} />
          <Unit />
        </Head>
      </Crumbs>
      <Period shown={heat.value} />
      <Answered of={heat} example={HEAT}>
        {(heat) => <Shown heat={heat} subject={{ place, meter }} />}
      </Answered>
      {heat.value?.analysis && <Analyse analysis={heat.value.analysis} place={meter ? `name=${meter}` : place} onAsked={heat.again} />}
    </>
  );
}

function Shown({ heat, subject }: { heat: GetHeatReply; subject: Subject }) {
  const hasOnlyRooms = heat.total?.figures?.rooms && !heat.total.figures.days;
  const meters = subject.meter ? [] : (heat.total?.meters ?? []);
  return (
    <>
      <div class="summary">{!hasOnlyRooms && <FigureRow heat={heat} />}</div>
      <p class="small dim heat-remarks">
        {remarks(heat).join(" ")} {meters.length > 0 && w.meters}
        {meters.map((meter) => (
          <a key={meter} class="link" href={at.meter(meter)}>
            {meter}
          </a>
        ))}
      </p>
      <Rooms rooms={heat.total?.figures?.rooms} />
      <CatchingUp analysis={heat.analysis} />
      {heat.homes.length > 0 && <Homes heat={heat} />}
      {heat.days.length > 1 && <Charts heat={heat} />}
      {heat.homes.length === 0 && <Places heat={heat} />}
      <TopFindings {...subject} />
      {heat.homes.length > 0 && <Places heat={heat} />}
    </>
  );
}

function NotYet({ heat }: { heat: GetHeatReply }) {
  const next = (
    <a class="btn main" href={at.billing("import")}>
      {w.importHistory}
    </a>
  );
  return (
    <>
      <CatchingUp analysis={heat.analysis} />
      <Blank title={w.notYetTitle} next={next}>
        {w.notYetText}
      </Blank>
    </>
  );
}
