// All about one place: its present state, its findings and its heat. Then a part of the network lists its places, and a building its meters.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { type Answer, useAnswer } from "../../api/answer";
import { Commands, type ListPlacesReply, type Place as Listed } from "../../api/generated/admin_pb";
import { Billing } from "../../api/generated/billing_pb";
import { go } from "../../browser/address";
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
import { isHeatAsked, TopFindings } from "../../parts/heat/Summaries";
import { HeatReport } from "../../parts/heatReport/HeatReport";
import { NetworkNow } from "../../parts/now/NetworkNow";
import { Placed } from "../../parts/Placed";
import { placeName, placesAround, placesOf } from "../../parts/placeNames";
import { Redecode } from "../../parts/Redecode";
import { SortHeading, type SortKeys, sortedBy } from "../../parts/SortHeading";
import { Tools } from "../../parts/Tools";
import { placesIn } from "./calls";
import { PLACES } from "./example";
import { Home, isHome } from "./home/Home";
import { RenamePlace, renameWords } from "../../parts/RenamePlace";
import { MeterTable } from "./MeterTable";
import { othersAt } from "./others";
import { ReadAll } from "./ReadAll";
import { Relabel } from "./Relabel";
import { Week } from "./Week";
import { w } from "./words";

const EVERY_MS = 10_000;

export function Place({ selector }: { selector: string }) {
  return isHome(selector) ? <Home selector={selector} /> : <WiderPlace selector={selector} />;
}

function WiderPlace({ selector }: { selector: string }) {
  const places = useAnswer((options) => placesIn(selector, options), [selector], EVERY_MS);
  return <PlaceView selector={selector} places={places} />;
}

export function PlaceView({ selector, places }: { selector: string; places: Answer<ListPlacesReply> }) {
  const [isReading, read] = useState(false);
  const [isRenaming, rename] = useState(false);
  const around = selector ? placesOf(selector) : [];
  const here = around.at(-1);
  const labels = Object.fromEntries(around.map(({ label, value }) => [label, value]));
  const isHouse = places.value && ["", "unit", "household"].includes(places.value.label);
  const title = here ? placeName(here.label, here.value) : selector || w.title;
  const heat = <HeatReport key="heat" place={selector} />;
  if (places.value?.meters === 0) return isHeatAsked() ? <Former title={title}>{heat}</Former> : <Nobody />;
  return (
    <section>
      <a class="back link small" href={at.plant()}>
        {w.back}
      </a>
      <Placed around={around.slice(0, -1)}>
        <Head
          title={title}
          answer={places.value && answer(places.value)}
          acts={[Commands.method.submitBatch]}
        >
          <CompareLink place={selector} />
          <a class="btn" href={at.round({ place: selector })}>
            {w.round}
          </a>
          <FlatsLink labels={labels} />
          {isHouse && <AddMeter labels={labels} />}
        </Head>
      </Placed>
      {isHeatAsked() && heat}
      <NetworkNow place={selector} />
      <TopFindings place={selector} />
      {!isHeatAsked() && heat}
      {isHouse ? (
        <MeterTable selector={selector} />
      ) : (
        <Answered of={places} example={PLACES}>
          {(places) => <Places within={selector} places={places} />}
        </Answered>
      )}
      <Tools class="sec">
        <div class="row wrap">
          {selector && (
            <Act call={Commands.method.submitBatch} onClick={() => read(true)}>
              {w.readAll}
            </Act>
          )}
          <a class="btn" href={selector ? `${at.commands()}?${new URLSearchParams({ for: selector })}` : at.commands()}>
            {w.commands}
          </a>
          {here?.selector === selector && (
            <Act call={Billing.method.renamePlace} onClick={() => rename(true)}>
              {renameWords.open}
            </Act>
          )}
          <Relabel place={selector} onChanged={places.again} />
          <Redecode place={selector} />
        </div>
        <Week selector={selector} />
      </Tools>
      {isRenaming && <RenamePlace place={labels} onRenamed={(place) => go(at.plant(placesAround(place).at(-1)?.selector), true)} onClose={() => rename(false)} />}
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

const KEYS: SortKeys<Listed> = {
  place: ({ name }) => name,
  lines: ({ lines }) => lines,
  meters: ({ meters }) => meters,
  silent: ({ silent }) => silent,
  since: ({ silentSince }) => silentSince || undefined,
};

function Places({ within, places: level }: { within: string; places: ListPlacesReply }) {
  const { label, places } = level;
  const others = othersAt(within, level);
  return (
    <div class="sec scroll">
      <h2 class="h2">{w.meters}</h2>
      <table class="tbl inner-places" data-list>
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
          {sortedBy(places, KEYS).map((place) => (
            <Row key={place.selector} name={placeName(label, place.name)} href={at.plant(place.selector)} counts={place} />
          ))}
          {others && <Row {...others} />}
        </tbody>
      </table>
    </div>
  );
}

function Row({ name, href, counts }: { name: string; href: string; counts: Listed }) {
  return (
    <tr data-href={href}>
      <td>
        <a class="med" href={href}>
          {name}
        </a>
      </td>
      <td class="num wide">{number(counts.lines)}</td>
      <td class="num">{number(counts.meters)}</td>
      <td class={`num ${counts.silent ? "bad b" : "faint"}`}>{number(counts.silent)}</td>
      <td class="num wide moment">{counts.silentSince > 0 && when(counts.silentSince)}</td>
    </tr>
  );
}

/** A place keeps its past when its meters are gone. */
function Former({ title, children }: { title: string; children: ComponentChildren }) {
  return (
    <section>
      <Head title={title} answer={w.nobodyText} />
      {children}
    </section>
  );
}

function Nobody() {
  const next = (
    <a class="btn main" href={at.plant()}>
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
