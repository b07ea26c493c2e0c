// The meters of a building, or of a place that has no places in it.
import { useAnswer } from "../../api/answer";
import type { Meter, Reading } from "../../api/generated/admin_pb";
import { isReadByHand } from "../../api/sources";
import { at } from "../../browser/places";
import { reason } from "../../codes/reasons";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { Answered } from "../../parts/Answered";
import { Say } from "../../parts/Mark";
import { decimalsOf, measured, type Quantity, unitOf } from "../../parts/measured";
import { placesAround, placeText } from "../../parts/placeNames";
import { askedSort, SortHeading, type SortKeys, sortedBy } from "../../parts/SortHeading";
import { type House, house, MOST_METERS } from "./calls";
import { HOUSE } from "./example";
import { w } from "./words";

const EVERY_MS = 15_000;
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

export function MeterTable({ selector }: { selector: string }) {
  // It decides which meters come where there are too many.
  const sort = /^-?(name|place)$/.exec(askedSort())?.[0] ?? "place";
  const known = useAnswer((options) => house(selector, sort, options), [selector, sort], EVERY_MS);
  return (
    <Answered of={known} example={HOUSE}>
      {(house) => <Table house={house} selector={selector} />}
    </Answered>
  );
}

function Table({ house, selector }: { house: House; selector: string }) {
  return (
    <div class="sec scroll">
      <h2 class="h2">{w.meters}</h2>
      <table class="tbl place-meters" data-list>
        <thead>
          <tr>
            <SortHeading by="name">{w.meter}</SortHeading>
            <SortHeading by="place" class="wide">{w.where}</SortHeading>
            <SortHeading by="state">{w.state}</SortHeading>
            <SortHeading by="value" class="num">{w.value}</SortHeading>
          </tr>
        </thead>
        <tbody>
          {sortedBy(house.meters, keysOf(house)).map((meter) => (
            <Row key={meter.id} meter={meter} house={house} />
          ))}
        </tbody>
      </table>
      {house.meters.length === MOST_METERS && (
        <a class="btn bare more" href={at.meters({ place: selector })}>
          {w.most(MOST_METERS)}
        </a>
      )}
    </div>
  );
}

function Row({ meter, house }: { meter: Meter; house: House }) {
  const name = nameOf(meter);
  const silent = house.silent.get(name);
  const reading = house.readings.get(name);
  const main = silent ? undefined : mainValue(reading);
  const home = meter.labels.household && placesAround(meter.labels).at(-1);
  return (
    <tr data-href={at.meter(name)}>
      <td>
        <a class="med" href={at.meter(name)}>
          {name}
        </a>
      </td>
      <td class="wide">
        {home ? (
          <a class="link" href={at.plant(home.selector)}>
            {placeText(meter.labels, meter.labels.unit ? 2 : 1)}
          </a>
        ) : (
          placeText(meter.labels, 1)
        )}
      </td>
      <td>{meter.spec?.disabled ? <Say kind="open">{isReadByHand(meter.labels) ? w.byHand : w.disabled}</Say> : state(silent?.since, silent?.reason, reading?.readAt)}</td>
      <td class="num nowrap">
        {main ? number(main.value, decimalsOf([main.value])) : <span class="faint">–</span>}
        <span class="u">{main?.unit}</span>
      </td>
    </tr>
  );
}

function state(since: number | undefined, why: string | undefined, readAt: number | undefined) {
  if (since !== undefined) return <Say kind="miss">{since ? w.sinceWhen(reason(why ?? ""), when(since)) : reason(why ?? "")}</Say>;
  return readAt ? <Say kind="sure">{w.readAt(when(readAt))}</Say> : <Say kind="open">{w.notYet}</Say>;
}
