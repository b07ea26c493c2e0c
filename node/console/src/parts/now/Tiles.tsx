// A tile for each place one level down, the worst first.
import type { GetHeatNowReply, PlaceNow } from "../../api/generated/heat_pb";
import { changed } from "../../browser/address";
import { at } from "../../browser/places";
import { shown } from "../heat/figures";
import { placeName } from "../placeNames";
import { POWER, whyAbsent, written } from "./quantities";
import { Remarks, StateName } from "./Remarks";
import { w } from "./words";

/** How many tiles are shown at first, and on request. */
export const TILES_FEW = 12;
export const TILES_MANY = 1_000;

export function Tiles({ now: { places, placesTotal, unplaced } }: { now: GetHeatNowReply }) {
  if (places.length === 0) return null;
  const isFew = places.length <= TILES_FEW;
  return (
    <>
      <ul class="now-tiles">
        {places.map((place) => (
          <li key={place.selector}>
            <a class={`tile is-${place.state}`} href={at.plant(place.selector)}>
              <Tile name={placeName(place.label, place.name)} place={place} />
            </a>
          </li>
        ))}
        {unplaced && (
          <li>
            <div class={`tile is-${unplaced.state}`}>
              <Tile name={w.unplaced} place={unplaced} />
            </div>
          </li>
        )}
      </ul>
      {placesTotal > TILES_FEW && (
        <p class="now-more">
          {places.length < placesTotal && <span class="dim">{w.worstOf(places.length, placesTotal)} </span>}
          <a class="link" href={changed({ tiles: isFew ? "all" : undefined })}>
            {isFew ? w.more : w.fewer}
          </a>
        </p>
      )}
    </>
  );
}

function Tile({ name, place }: { name: string; place: PlaceNow }) {
  const power = written(POWER, place);
  const { supplyCelsius, returnCelsius } = place;
  return (
    <>
      <div class="tile-head">
        <b class="name">{name}</b>
        <StateName state={place.state} />
      </div>
      <p class="value">
        {power.text}
        {place.powerKw && <span class="u">{power.unit}</span>}
      </p>
      {supplyCelsius || returnCelsius ? (
        <p class="water" title={`${w.supply} / ${w.return}`}>
          {shown(supplyCelsius?.value, 1)} / {shown(returnCelsius?.value, 1)} °C
        </p>
      ) : (
        <p>{whyAbsent(place)}</p>
      )}
      <Remarks of={place} />
    </>
  );
}
