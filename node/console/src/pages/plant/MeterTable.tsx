import type { Meter, Reading } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { reason } from "../../codes/reasons";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { Say } from "../../parts/Mark";
import { decimalsOf, measured, type Quantity, unitOf } from "../../parts/measured";
import { placeName, placesAround, placeText } from "../../parts/placeNames";
import { SortHeading, type SortKeys, sortedBy } from "../../parts/SortHeading";
import { type House, MOST_METERS } from "./calls";
import { w } from "./words";

/** What tells most of a meter, a room sensor and an allocator. */
const MAIN: readonly Quantity[] = ["power", "energy", "room_temp", "allocator_units"];

function mainValue(reading?: Reading): { value: number; unit: string } | undefined {
  for (const quantity of MAIN) {
    const value = reading && measured(reading, quantity);
    if (value !== undefined) return { value, unit: unitOf(quantity) };
  }
  return undefined;
}

const nameOf = (meter: Meter): string => meter.spec?.name ?? "";

const keysOf = ({ readings, silent }: House): SortKeys<Meter> => ({
  name: nameOf,
  place: ({ labels }) => placeText(labels),
  state: (meter) => silent.get(nameOf(meter))?.since ?? readings.get(nameOf(meter))?.readAt,
  value: (meter) => mainValue(readings.get(nameOf(meter)))?.value,
});

export function MeterTable({ title, meters, house }: { title: string; meters: readonly Meter[]; house: House }) {
  return (
    <div class="sec scroll">
      <h2 class="h2">{title}</h2>
      <table class="tbl" data-list>
        <thead>
          <tr>
            <SortHeading by="name">{w.meter}</SortHeading>
            <SortHeading by="place" class="wide">{w.where}</SortHeading>
            <SortHeading by="state">{w.state}</SortHeading>
            <SortHeading by="value" class="num">{w.value}</SortHeading>
          </tr>
        </thead>
        <tbody>
          {sortedBy(meters, keysOf(house)).map((meter) => (
            <Row key={meter.id} meter={meter} house={house} />
          ))}
        </tbody>
      </table>
      {house.meters.length === MOST_METERS && <p class="small faint more">{w.most(MOST_METERS)}</p>}
    </div>
  );
}

function Row({ meter, house }: { meter: Meter; house: House }) {
  const name = nameOf(meter);
  const silent = house.silent.get(name);
  const reading = house.readings.get(name);
  const main = silent ? undefined : mainValue(reading);
  const last = placesAround(meter.labels).at(-1);
  return (
    <tr data-href={at.meter(name)}>
      <td>
        <a class="med" href={at.meter(name)}>
          {name}
        </a>
      </td>
      <td class="wide">{last && placeName(last.label, last.value)}</td>
      <td>{state(silent?.since, silent?.reason, reading?.readAt)}</td>
      <td class="num nowrap">
        {main ? number(main.value, decimalsOf([main.value])) : <span class="faint">–</span>}
        <span class="u">{main?.unit}</span>
      </td>
    </tr>
  );
}

function state(since: number | undefined, why: string | undefined, readAt: number | undefined) {
  if (since !== undefined) return <Say kind="miss">{since ? w.sinceWhen(reason(why ?? ""), when(since)) : reason(why ?? "")}</Say>;
  return readAt ? <Say kind="ok">{w.readAt(when(readAt))}</Say> : <Say kind="open">{w.notYet}</Say>;
}
