// A building's homes as they lie, coloured by one figure.
import type { GetHeatReply, HeatOfPlace } from "../../api/generated/heat_pb";
import { asked, changed, go } from "../../browser/address";
import { at } from "../../browser/places";
import { front } from "../front";
import { decimalsFor, ENERGY, FIGURES, type Figure, figureName, ROOM, shareText, shown, valueIn } from "../heat/figures";
import { RoomLegend, usualClass } from "../heat/Rooms";
import { Mark, Say } from "../Mark";
import { placeText } from "../placeNames";
import { StairView } from "../StairView";
import { limitsOf, SHADES, shadeOf } from "./shades";
import { w } from "./words";

interface Colouring {
  figure: Figure;
  unit: string;
  limits: number[];
  decimals: number;
}

const figuresOf = (homes: readonly HeatOfPlace[]): readonly Figure[] => (homes.some((home) => home.figures?.rooms) ? [...FIGURES, ROOM] : FIGURES);

function colouringOf({ homes, unit: energyUnit }: GetHeatReply): Colouring {
  // Homes differ in size, so they are compared per square metre where that is known.
  const usual = homes.some((home) => home.figures?.kwhPerM2 !== undefined) ? "area" : ENERGY.key;
  const hasHeat = homes.some((home) => home.figures?.energy !== undefined);
  const figure = figuresOf(homes).find(({ key }) => key === asked("colour", hasHeat ? usual : ROOM.key)) ?? ENERGY;
  const limits = limitsOf(homes.flatMap((home) => valueIn(home.figures, figure) ?? []));
  const unit = figure.unit || energyUnit;
  return { figure, unit, limits, decimals: decimalsFor(unit, limits.length > 0 ? limits : [valueIn(homes[0]?.figures, figure)]) };
}

export function Homes({ heat }: { heat: GetHeatReply }) {
  const colouring = colouringOf(heat);
  const { stairs, others } = front(heat.homes, (home) => home.place);
  return (
    <div class="sec heat-homes live">
      <div class="between">
        <h3 class="h2">{w.homes}</h3>
        <label class="row small dim nowrap">
          {w.colourBy}
          <select class="in" name="colour" value={colouring.figure.key} onChange={(event) => go(changed({ colour: event.currentTarget.value }), true)}>
            {figuresOf(heat.homes).map((figure) => (
              <option key={figure.key} value={figure.key}>
                {figureName(figure)}
              </option>
            ))}
          </select>
        </label>
      </div>
      <div class="front">
        {stairs.map((stair) => (
          <StairView key={stair.unit} stair={stair}>
            {({ of: home, name }) => <Home key={home.selector} home={home} name={name} colouring={colouring} />}
          </StairView>
        ))}
      </div>
      <div class="loose">
        {others.map((home) => (
          <Home key={home.selector} home={home} name={[home.place.unit, home.name].filter(Boolean).join("-")} colouring={colouring} />
        ))}
      </div>
      <Legend {...colouring} />
    </div>
  );
}

function Home({ home, name, colouring: { figure, limits, decimals } }: { home: HeatOfPlace; name: string; colouring: Colouring }) {
  const value = valueIn(home.figures, figure);
  const share = (value !== undefined && home.figures && figure.estimated?.(home.figures)) || 0;
  const title = [placeText(home.place, 2), share > 0 && w.shareOf(shareText(share)), home.openFindings > 0 && w.withFinding].filter(Boolean).join(" · ");
  const room = figure === ROOM && home.figures?.rooms ? usualClass(home.figures.rooms) : undefined;
  const shade = value === undefined ? "" : `shade-${shadeOf(value, limits, figure.isLowBad)}`;
  return (
    <a class={`home ${room ? `room in-${room.key}` : shade}`} href={at.plant(home.selector)} title={title}>
      <span class="say">
        {name}
        {home.openFindings > 0 && <Mark kind="late" />}
      </span>
      <b>
        {share > 0 && "≈ "}
        {room && <small>{room.sign} </small>}
        {shown(value, decimals)}
      </b>
    </a>
  );
}

function Legend({ figure, unit, limits, decimals }: Colouring) {
  if (figure === ROOM) {
    return (
      <div class="legend">
        <RoomLegend />
        <Say kind="late">{w.withFinding}</Say>
        <span>{w.byMostDays}</span>
      </div>
    );
  }
  const shades = Array.from({ length: limits.length > 0 ? SHADES : 0 }, (_, index) => (figure.isLowBad ? SHADES - 1 - index : index));
  return (
    <div class="legend">
      <span class="ramp">
        {shades.map((shade, index) => [<i key={shade} class={`shade-${shade}`} />, index < limits.length && shown(limits[index], decimals)])} {unit}
      </span>
      <Say kind="late">{w.withFinding}</Say>
      <span>≈ {w.partlyEstimated}</span>
    </div>
  );
}
