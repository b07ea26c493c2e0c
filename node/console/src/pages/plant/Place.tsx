// All about one place: its present state, its findings, its heat and rooms, its meters and their state, and of a home its accounts.
import { useState } from "preact/hooks";
import { type Answer, useAnswer } from "../../api/answer";
import { Commands, type ListPlacesReply, type Place as Listed } from "../../api/generated/admin_pb";
import { status } from "../../api/status";
import { changed } from "../../browser/address";
import { at } from "../../browser/places";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { AddMeter } from "../../parts/AddMeter";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { CompareLink } from "../../parts/CompareLink";
import { FlatsLink } from "../../parts/FlatsLink";
import { Head } from "../../parts/Head";
import { BuildingFindings, HeatSummary, TopFindings } from "../../parts/heat/Summaries";
import { HomeAccounts } from "../../parts/HomeAccounts";
import { NetworkNow } from "../../parts/now/NetworkNow";
import { Placed } from "../../parts/Placed";
import { placeName, placesOf } from "../../parts/placeNames";
import { Redecode } from "../../parts/Redecode";
import { SortHeading, type SortKeys, sortedBy } from "../../parts/SortHeading";
import { placesIn } from "./calls";
import { PLACES } from "./example";
import { House } from "./House";
import { ReadAll } from "./ReadAll";
import { Relabel } from "./Relabel";
import { Week } from "./Week";
import { w } from "./words";

const EVERY_MS = 10_000;

export function Place({ selector }: { selector: string }) {
  const places = useAnswer((options) => placesIn(selector, options), [selector], EVERY_MS);
  return <PlaceView selector={selector} places={places} />;
}

export function PlaceView({ selector, places }: { selector: string; places: Answer<ListPlacesReply> }) {
  const [isReading, read] = useState(false);
  const around = selector ? placesOf(selector) : [];
  const here = around.at(-1);
  const labels = Object.fromEntries(around.map(({ label, value }) => [label, value]));
  const isHouse = places.value && ["", "unit", "household"].includes(places.value.label);
  if (places.value?.meters === 0) return <Nobody />;
  return (
    <section>
      <a class="back link small" href={changed({ place: undefined })}>
        {w.back}
      </a>
      <Placed around={around.slice(0, -1)}>
        <Head
          title={here ? placeName(here.label, here.value) : w.title}
          answer={places.value && answer(places.value)}
          acts={[Commands.method.submitBatch]}
        >
          {selector && (
            <Act call={Commands.method.submitBatch} onClick={() => read(true)}>
              {w.readAll}
            </Act>
          )}
          <a class="btn" href={selector ? `${at.commands()}?${new URLSearchParams({ for: selector })}` : at.commands()}>
            {w.commands}
          </a>
          <CompareLink place={selector} />
          <FlatsLink labels={labels} />
          <AddMeter labels={labels} />
        </Head>
      </Placed>
      <NetworkNow place={selector} />
      {labels.household && <HomeAccounts labels={labels} class="sec" />}
      <TopFindings place={selector} />
      <BuildingFindings labels={labels} />
      <HeatSummary place={selector} />
      {isHouse ? (
        <House selector={selector} isHome={Boolean(labels.household)} />
      ) : (
        <Answered of={places} example={PLACES}>
          {(places) => <Places places={places} />}
        </Answered>
      )}
      {places.value && <Week selector={selector} meters={places.value.meters} />}
      <div class="sec row wrap">
        <Relabel place={selector} onChanged={places.again} />
        <Redecode place={selector} />
      </div>
      {isReading && <ReadAll selector={selector} onClose={() => read(false)} />}
    </section>
  );
}

export function answer({ label, places, meters, silent }: ListPlacesReply) {
  if (silent === 0) return status.value?.reading?.pushing ? w.polledFine : w.fine(meters);
  const dark = places.filter((place) => place.silent > 0);
  const [only] = dark;
  const isOne = places.length > 1 && dark.length === 1 && only?.silent === silent;
  return (
    <>
      <b class="bad">{w.silent(silent, meters)}</b> {isOne && w.allIn(placeName(label, only.name))}
    </>
  );
}

const KEYS: SortKeys<Listed> = {
  place: ({ name }) => name,
  lines: ({ lines }) => lines,
  meters: ({ meters }) => meters,
  silent: ({ silent }) => silent,
  since: ({ silentSince }) => silentSince || undefined,
};

function Places({ places: { label, places } }: { places: ListPlacesReply }) {
  return (
    <div class="sec scroll">
      <table class="tbl" data-list>
        <thead>
          <tr>
            <SortHeading by="place" usual="place">{w.place}</SortHeading>
            <SortHeading by="lines" class="num wide">{w.lines}</SortHeading>
            <SortHeading by="meters" class="num">{w.meters}</SortHeading>
            <SortHeading by="silent" class="num">{w.notRead}</SortHeading>
            <SortHeading by="since" class="num wide">{w.since}</SortHeading>
          </tr>
        </thead>
        <tbody>
          {sortedBy(places, KEYS).map((place) => {
            const href = changed({ place: place.selector });
            return (
              <tr key={place.selector} data-href={href}>
                <td>
                  <a class="med" href={href}>
                    {placeName(label, place.name)}
                  </a>
                </td>
                <td class="num wide">{number(place.lines)}</td>
                <td class="num">{number(place.meters)}</td>
                <td class={`num ${place.silent ? "bad b" : "faint"}`}>{number(place.silent)}</td>
                <td class="num wide moment">{place.silentSince > 0 && when(place.silentSince)}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}

function Nobody() {
  const next = (
    <a class="btn main" href={changed({ place: undefined })}>
      {w.back}
    </a>
  );
  return (
    <section>
      <Blank title={w.nobodyTitle} next={next}>
        {w.nobodyText}
      </Blank>
    </section>
  );
}
