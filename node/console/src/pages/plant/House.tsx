// The meters of a house, or of a place that has no places in it.
import { useAnswer } from "../../api/answer";
import type { Meter, Reading } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { Answered } from "../../parts/Answered";
import { type Flat, type Stair, front } from "../../parts/front";
import { measured } from "../../parts/measured";
import { askedSort } from "../../parts/SortHeading";
import { StairView } from "../../parts/StairView";
import { type House as Known, house } from "./calls";
import { HOUSE } from "./example";
import { MeterTable } from "./MeterTable";
import { w } from "./words";

const EVERY_MS = 15_000;

export function House({ selector, isHome }: { selector: string; isHome: boolean }) {
  // It decides which meters come where there are too many.
  const sort = /^-?(name|place)$/.exec(askedSort())?.[0] ?? "";
  const known = useAnswer((options) => house(selector, sort, options), [selector, sort], EVERY_MS);
  return (
    <Answered of={known} example={HOUSE}>
      {(known) => {
        // A flat stands for its heat meter, and not for a sensor beside it.
        const countsHeat = (meter: Meter) => Number(energyOf(known.readings.get(meter.spec?.name ?? "")) !== undefined);
        const meters = known.meters.toSorted((a, b) => countsHeat(b) - countsHeat(a) || a.id - b.id);
        const { stairs, others } = isHome ? { stairs: [], others: meters } : front(meters, (meter) => meter.labels);
        return (
          <>
            {stairs.length > 0 && <Front stairs={stairs} house={known} />}
            {others.length > 0 && <MeterTable title={stairs.length ? w.others : w.meters} meters={others} house={known} />}
          </>
        );
      }}
    </Answered>
  );
}

function Front({ stairs, house }: { stairs: Stair<Meter>[]; house: Known }) {
  const names = stairs.flatMap(({ flats }) => flats.map(nameOf)).filter((name) => !house.silent.has(name));
  const powers = names.flatMap((name) => powerOf(house.readings.get(name)) ?? []);
  return (
    <div class="sec">
      <div class="between">
        <h2 class="h2">{w.house}</h2>
        <div class="legend">
          {powers.length > 0 && <span>{w.drawn(powers.length, number(powers.reduce((a, b) => a + b), 1))}</span>}
          <span class="key">
            <span>
              {w.isRead}
              <span class="wide">{w.withPower}</span>
            </span>
          </span>
          <span class="key no">{w.isNot}</span>
        </div>
      </div>
      <div class="front">
        {stairs.map((stair) => (
          <OneStair key={stair.unit} stair={stair} house={house} />
        ))}
      </div>
    </div>
  );
}

const nameOf = (flat: Flat<Meter>): string => flat.of.spec?.name ?? "";
const energyOf = (reading?: Reading): number | undefined => reading && measured(reading, "energy");
const powerOf = (reading?: Reading): number | undefined => reading && measured(reading, "power");

function OneStair({ stair, house }: { stair: Stair<Meter>; house: Known }) {
  const silent = stair.flats.map((flat) => house.silent.get(nameOf(flat))).filter((meter) => meter !== undefined);
  const isDark = silent.length === stair.flats.length;
  const since = Math.min(...silent.map((meter) => meter.since).filter(Boolean));
  return (
    <StairView stair={stair} note={isDark && since < Infinity && <span class="bad">{w.silentSince(when(since))}</span>}>
      {(flat) => <OneFlat key={flat.name} flat={flat} house={house} />}
    </StairView>
  );
}

function OneFlat({ flat, house }: { flat: Flat<Meter>; house: Known }) {
  const name = nameOf(flat);
  const isSilent = house.silent.has(name);
  const power = powerOf(house.readings.get(name));
  return (
    <a class={`flat ${isSilent ? "no" : ""}`} href={at.meter(name)} title={name}>
      <b>{flat.name}</b>
      <span>{isSilent || power === undefined ? "–" : number(power, 1)}</span>
    </a>
  );
}
