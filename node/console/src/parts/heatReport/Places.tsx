// The places within, or a building's homes, beside each other.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { GetHeatReply, HeatOfPlace } from "../../api/generated/heat_pb";
import { asked, changed } from "../../browser/address";
import { at } from "../../browser/places";
import { number } from "../../format/number";
import { changeText, decimalsFor, ENERGY, FIGURES, figureName, ROOM, shareText, shown, valueIn } from "../heat/figures";
import { RoomBar } from "../heat/Rooms";
import { Say } from "../Mark";
import { placeName, placeText } from "../placeNames";
import { askedSort, SortHeading, sortedBy } from "../SortHeading";
import { askedOffset, PAGE, pageSize } from "./pages";
import { w } from "./words";

const SHOWN_FIRST = 50;
/** What a narrow table leaves out. */
const NARROW: Readonly<Record<string, string>> = { power: "from-850", volume: "from-850", supply: "from-770", return: "from-600", area: "from-600" };

interface Column {
  key: string;
  name: string;
  unit?: string;
  look?: string;
  value: (place: HeatOfPlace) => number | undefined;
  text: (value: number) => string;
  isLowBad?: boolean;
}

function columnsOf(places: readonly HeatOfPlace[], energyUnit: string): Column[] {
  const figures = [...FIGURES, ROOM].map((figure): Column => {
    const [unit, value] = [figure.unit || energyUnit, (place: HeatOfPlace) => valueIn(place.figures, figure)];
    const decimals = decimalsFor(unit, places.map(value));
    return {
      key: figure.key,
      name: figure === ROOM ? w.room : figureName(figure),
      unit,
      look: NARROW[figure.key],
      value,
      text: (it) => shown(it, decimals),
      isLowBad: figure.isLowBad,
    };
  });
  const change = { key: "change", name: w.change, unit: w.ofPower, look: "from-600", value: (place: HeatOfPlace) => place.change, text: changeText };
  const share = { key: "estimated", name: w.share, look: "from-600", value: estimatedShare, text: shareText };
  // The room comes last, beside its bar.
  return figures
    .toSpliced(2, 0, change)
    .toSpliced(-1, 0, share)
    .filter(({ value }) => places.some((place) => value(place) !== undefined));
}

const onTarget = ({ figures }: HeatOfPlace) => figures?.rooms && figures.rooms.onTarget / figures.rooms.homeDays;
const estimatedShare = ({ figures }: HeatOfPlace) => (figures?.days ? Math.max(figures.estimatedShare, figures.estimatedVolumeShare) : undefined);

/** One place is no comparison: a station with one community shows that one's buildings. */
export function Places({ heat }: { heat: GetHeatReply }) {
  const only = heat.homes.length === 0 && heat.placesTotal === 1 ? heat.places[0] : undefined;
  return only ? <WithinOnly around={heat} selector={only.selector} /> : <Table heat={heat} />;
}

function WithinOnly({ around, selector }: { around: GetHeatReply; selector: string }) {
  const request = { selector, from: around.from, to: around.to };
  const { value, failure } = useAnswer((options) => api.heat.getHeat(request, options), [around]);
  // The pages of a long list belong to its own address.
  if (value?.placesTotal && value.placesTotal <= PAGE && !failure) return <Places heat={value} />;
  return value || failure ? <Table heat={around} /> : null;
}

function Table({ heat }: { heat: GetHeatReply }) {
  const [isWhole, showAll] = useState(false);
  const areHomes = heat.homes.length > 0;
  const places = areHomes ? heat.homes : heat.places;
  if (places.length === 0) return null;
  const columns = columnsOf(places, heat.unit);
  const hasRooms = columns.some(({ key }) => key === ROOM.key);
  const nameOf = (place: HeatOfPlace) => (areHomes && place.place.unit ? placeText(place.place, 2) : placeName(place.label, place.name));
  // Links from other pages name a column with `by`, and mean the worst first.
  const by = asked<string>("by", "");
  const usual = by ? `${columns.find(({ key }) => key === by)?.isLowBad ? "" : "-"}${by}` : "place";
  const keys = Object.fromEntries(columns.map(({ key, value }) => [key, value]));
  const rows = sortedBy(places, { ...keys, place: nameOf, spread: onTarget, findings: (place) => place.openFindings }, askedSort(usual));
  const most = Math.max(...places.map((place) => place.figures?.energy ?? 0));
  return (
    <div class="sec scroll live">
      <h3 class="h2">{w.within}</h3>
      <table class="tbl heat-places" data-list>
        <thead>
          <tr>
            <SortHeading by="place" usual={usual}>
              {w.place}
            </SortHeading>
            {columns.map(({ key, name, unit, look = "" }) => (
              <SortHeading key={key} by={key} usual={usual} class={`num ${look}`}>
                {name} {unit && <span class="unit">{unit}</span>}
              </SortHeading>
            ))}
            {hasRooms && (
              <SortHeading by="spread" class="from-770">
                {w.spreadShort}
              </SortHeading>
            )}
            <SortHeading by="findings" usual={usual} class="num">
              {w.findings}
            </SortHeading>
          </tr>
        </thead>
        <tbody>
          {(isWhole ? rows : rows.slice(0, SHOWN_FIRST)).map((place) => (
            <Row key={place.selector} place={place} name={nameOf(place)} columns={columns} hasRooms={hasRooms} most={most} />
          ))}
        </tbody>
      </table>
      {!isWhole && rows.length > SHOWN_FIRST && (
        <button type="button" class="btn bare more" onClick={() => showAll(true)}>
          {w.showAll(rows.length)}
        </button>
      )}
      {!areHomes && heat.placesTotal > places.length && <Pages count={places.length} total={heat.placesTotal} />}
    </div>
  );
}

function Row({ place, name, columns, hasRooms, most }: { place: HeatOfPlace; name: string; columns: readonly Column[]; hasRooms: boolean; most: number }) {
  const href = place.place.household ? at.plant(place.selector) : changed({ place: place.selector, offset: undefined, show: "heat" });
  const isEstimated = Boolean(estimatedShare(place));
  return (
    <tr data-href={href}>
      <td>
        <a class="med" href={href}>
          {name}
        </a>
      </td>
      {columns.map(({ key, look = "", value, text }) => {
        const known = value(place);
        return (
          <td key={key} class={`num nowrap ${look} ${key === "estimated" ? (isEstimated ? "info" : "faint") : ""}`}>
            {key === ENERGY.key && <i class="share wide" style={{ "--v": `${most > 0 ? (100 * (known ?? 0)) / most : 0}%` }} />}
            {key === ENERGY.key && isEstimated && <span class="on-phone">≈ </span>}
            {known === undefined ? "–" : text(known)}
          </td>
        );
      })}
      {hasRooms && <td class="from-770">{place.figures?.rooms && <RoomBar rooms={place.figures.rooms} />}</td>}
      <td class="num">{place.openFindings > 0 && <Say kind="late">{number(place.openFindings)}</Say>}</td>
    </tr>
  );
}

function Pages({ count, total }: { count: number; total: number }) {
  const offset = askedOffset();
  const link = (to: number, text: string) => (
    <a class="btn" href={changed({ offset: to > 0 ? String(to) : undefined })}>
      {text}
    </a>
  );
  return (
    <p class="row wrap small more">
      <span class="dim">{w.page(offset + 1, offset + count, total)}</span>
      {offset > 0 && link(offset - pageSize(asked("place", "")), w.previousPage)}
      {offset + count < total && link(offset + count, w.nextPage)}
    </p>
  );
}
