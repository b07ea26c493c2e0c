// One place: how many of its meters were not read, and where they are.
import { useState } from "preact/hooks";
import { type Answer, useAnswer } from "../../api/answer";
import { Commands, type ListPlacesReply } from "../../api/generated/admin_pb";
import { changed } from "../../browser/address";
import { at } from "../../browser/places";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { AddMeter } from "../../parts/AddMeter";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { Head } from "../../parts/Head";
import { HeatSummary, TopFindings } from "../../parts/heat/Summaries";
import { Placed } from "../../parts/Placed";
import { placeName, placesOf } from "../../parts/placeNames";
import { placesIn } from "./calls";
import { PLACES } from "./example";
import { House } from "./House";
import { ReadAll } from "./ReadAll";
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
          <AddMeter labels={Object.fromEntries(around.map(({ label, value }) => [label, value]))} />
        </Head>
      </Placed>
      <HeatSummary place={selector} />
      {isHouse ? (
        <House selector={selector} />
      ) : (
        <Answered of={places} example={PLACES}>
          {(places) => <Places places={places} />}
        </Answered>
      )}
      <TopFindings place={selector} />
      {places.value && <Week selector={selector} meters={places.value.meters} />}
      {isReading && <ReadAll selector={selector} onClose={() => read(false)} />}
    </section>
  );
}

export function answer({ label, places, meters, silent }: ListPlacesReply) {
  if (silent === 0) return w.fine(meters);
  const dark = places.filter((place) => place.silent > 0);
  const [only] = dark;
  const isOne = places.length > 1 && dark.length === 1 && only?.silent === silent;
  return (
    <>
      <b class="bad">{w.silent(silent, meters)}</b> {isOne && w.allIn(placeName(label, only.name))}
    </>
  );
}

function Places({ places: { label, places } }: { places: ListPlacesReply }) {
  return (
    <div class="sec scroll">
      <table class="tbl" data-list>
        <thead>
          <tr>
            <th>{w.place}</th>
            <th class="num wide">{w.lines}</th>
            <th class="num">{w.meters}</th>
            <th class="num">{w.notRead}</th>
            <th class="num wide">{w.since}</th>
          </tr>
        </thead>
        <tbody>
          {places.map((place) => {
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
