// Beside each other below the verdict: the resident, the room against its neighbours, and the last values.
import type { PlaceNow } from "../../../api/generated/heat_pb";
import type { Home, RoomNow } from "../../../api/generated/homes_pb";
import { at } from "../../../browser/places";
import { dayText } from "../../../format/calendar";
import { decimal } from "../../../format/number";
import { ago } from "../../../format/time";
import { AccountLink } from "../../../parts/AccountLinks";
import { type Fact, Facts } from "../../../parts/Facts";
import { amount } from "../../../parts/heat/figures";
import { QUANTITIES, written } from "../../../parts/now/quantities";
import { w as present } from "../../../parts/now/words";
import { w } from "./words";

/** The scale of the rooms reaches so many K beyond the coldest and the warmest. */
const MARGIN = 1;

export function Resident({ home: { tenancy, household, history } }: { home: Home }) {
  const movedIn = history.find((event) => event.kind === "moved-in" && event.tenancy?.account === tenancy?.account && event.day <= (tenancy?.from ?? ""));
  const facts: (Fact | undefined)[] = [
    tenancy?.account ? [w.account, <AccountLink key="account" account={tenancy.account} />] : undefined,
    movedIn && [w.since, dayText(movedIn.day)],
    tenancy?.area ? [w.area, `${decimal(tenancy.area)}\u00a0m²`] : undefined,
  ];
  return (
    <div class="resident">
      <h2 class="h2">{w.resident}</h2>
      <p class="figure">{tenancy?.name || (tenancy?.account ? w.noName : household ? w.vacant : w.notEntered)}</p>
      <Facts of={facts} />
      {!household && (
        <a class="link" href={at.billing("households")}>
          {w.toHouseholds}
        </a>
      )}
    </div>
  );
}

export function Room({ room: { celsius, targetCelsius, neighboursCelsius, neighboursMedianCelsius } }: { room: RoomNow }) {
  const all = [celsius, targetCelsius, ...neighboursCelsius];
  const low = Math.min(...all) - MARGIN;
  const span = Math.max(...all) + MARGIN - low;
  const place = (value: number) => ({ left: `${(100 * (value - low)) / span}%` });
  const keyed = (look: string, name: string) => (
    <>
      <i class={`room-dot ${look}`} /> {name}
    </>
  );
  const facts: (Fact | undefined)[] = [
    neighboursMedianCelsius === undefined ? undefined : [keyed("other", w.neighbours(neighboursCelsius.length)), amount(neighboursMedianCelsius, "°C")],
    [keyed("target", w.target), amount(targetCelsius, "°C")],
  ];
  return (
    <div class="own-room">
      <h2 class="h2">{w.room}</h2>
      <p class="figure">{keyed("own", amount(celsius, "°C"))}</p>
      <div class="room-scale" aria-hidden="true">
        <i class="room-dot target" style={place(targetCelsius)} />
        {neighboursCelsius.map((value, index) => (
          <i key={index} class="room-dot other" style={place(value)} />
        ))}
        <i class="room-dot own" style={place(celsius)} />
      </div>
      <Facts of={facts} />
    </div>
  );
}

export function LastValues({ now }: { now: PlaceNow }) {
  const known = QUANTITIES.filter((quantity) => quantity.of(now));
  if (known.length === 0) return null;
  const oldest = Math.min(...known.map((quantity) => quantity.of(now)?.oldestAt ?? 0));
  const facts = known.map((quantity): Fact => {
    const { text, unit } = written(quantity, now);
    return [present[quantity.key], `${text}\u00a0${unit}`];
  });
  return (
    <div class="last-values">
      <h2 class="h2">
        {w.lastReading} <span class="small dim">{ago(oldest)}</span>
      </h2>
      <Facts of={facts} />
    </div>
  );
}
