// Meters not read, by quarters of an hour, in layers by cause. The rows of causes below lie on the same hours.
import type { Silence } from "../../api/generated/admin_pb";
import { plantZone } from "../../format/clock";
import { number } from "../../format/number";
import { at, weekdayOf } from "../../format/time";
import { dayBegins, dayNumber } from "../../format/zoned";
import { Drawing } from "../../parts/Drawing";
import { edge } from "../../parts/strips";
import type { History } from "./history";
import { layers, ticks } from "./layers";
import { w } from "./words";

const HEIGHT = 324;
const TOP = 40;
const BOTTOM = HEIGHT - 28;
/** Labels of the scale stand outside from this width on, if something stands at the left of the chart. */
const WIDE = 560;
const TWO_COLUMNS = 980;

interface Props {
  past?: History;
  causes: readonly Silence[];
  /** The cause that somebody points at. */
  lit?: number;
  isKnown: boolean;
}

export function Chart({ past, causes, lit, isKnown }: Props) {
  if (!isKnown) {
    return (
      <div class="chart">
        <p class="tiny b">{w.chart}</p>
        <p class="sub">{w.noHistory}</p>
      </div>
    );
  }
  if (!past) return <Drawing class="chart" height={HEIGHT}>{(width) => <Frame width={width} />}</Drawing>;
  const most = Math.max(0, ...past.columns.map((value) => value ?? 0), ...past.dayEarlier.map((value) => value ?? 0));
  const label = w.chartLabel(past.columns.at(-1) ?? 0, most);
  return (
    <Drawing class="chart" height={HEIGHT} label={label}>
      {(width) => <Columns width={width} past={past} causes={causes} lit={lit} most={most} />}
    </Drawing>
  );
}

/** What is true before the hours are known. */
function Frame({ width }: { width: number }) {
  return (
    <>
      <text x="0" y="12" class="t-heat">
        {w.chart}
      </text>
      <path class="ax0" d={`M0 ${BOTTOM}.5H${width}`} />
    </>
  );
}

type ColumnsProps = Omit<Props, "isKnown" | "past"> & { past: History; width: number; most: number };

function Columns({ width, past, causes, lit, most }: ColumnsProps) {
  const scale = ticks(most);
  const y = (meters: number) => Math.round(BOTTOM - (meters / scale.at(-1)!) * (BOTTOM - TOP));
  const x = (column: number) => edge(width, column, past.columns.length);
  const isOutside = width > WIDE && innerWidth > TWO_COLUMNS;
  return (
    <>
      {most === 0 && (
        <text x="0" y={BOTTOM - 12}>
          {w.noneUnread}
        </text>
      )}
      {(most > 0 ? scale : []).map((value) => (
        <g key={value}>
          <path class="ax" d={`M0 ${y(value)}.5H${width}`} />
          <text x={isOutside ? -10 : 0} y={y(value) + (isOutside ? 4 : -5)} text-anchor={isOutside ? "end" : "start"}>
            {number(value)}
          </text>
        </g>
      ))}
      <g class={`bars ${lit === undefined ? "" : "hot"}`}>
        {layers(past, causes).map((column, index) => {
          let below = 0;
          return column.map(({ cause, isOld, meters }) => {
            const [low, high] = [y(below), y((below += meters))];
            const look = cause === undefined ? "mended" : isOld ? "old" : "";
            return (
              <rect
                key={`${index} ${cause}`}
                class={`${look} ${cause !== undefined && cause === lit ? "on" : ""}`}
                x={x(index)}
                y={high}
                width={x(index + 1) - x(index) - 1}
                height={Math.max(1, low - high - (low - high > 8 ? 1 : 0))}
              />
            );
          });
        })}
      </g>
      <DayEarlier past={past} x={x} y={y} />
      <Frame width={width} />
      <Hours past={past} width={width} />
    </>
  );
}

interface LineProps {
  past: History;
  x: (column: number) => number;
  y: (meters: number) => number;
}

function DayEarlier({ past, x, y }: LineProps) {
  let line = "";
  past.dayEarlier.forEach((value, column) => {
    if (value === undefined) return;
    const isOn = column > 0 && past.dayEarlier[column - 1] !== undefined;
    line += `${isOn ? "L" : "M"}${x(column)} ${y(value)}H${x(column + 1)}`;
  });
  // Its name stands where the line is farthest above the columns.
  const room = past.dayEarlier.map((value, column) => (value ?? -Infinity) - (past.columns[column] ?? 0));
  const named = room.indexOf(Math.max(...room.slice(1, -1)));
  return (
    <>
      <path class="yday" d={line} />
      {line && (
        <text x={x(named + 0.5)} y={y(past.dayEarlier[named] ?? 0) - 7} text-anchor="middle">
          {w.dayEarlier}
        </text>
      )}
    </>
  );
}

/** Every third hour has its name, and midnight its day. */
function Hours({ past, width }: { past: History; width: number }) {
  const zone = plantZone.value;
  const ends = past.begins + past.columns.length * past.columnMs;
  const x = (moment: number) => Math.round(((moment - past.begins) / (ends - past.begins)) * width);
  const midnight = dayBegins(dayNumber(ends, zone), zone);
  const step = 3 * 3_600_000;
  const first = midnight - Math.floor((midnight - past.begins) / step) * step;
  const named = Array.from({ length: 9 }, (_, index) => first + index * step);
  return (
    <>
      {named
        .filter((moment) => x(moment) > 14 && x(moment) < width - 14)
        .map((moment) => (
          <text key={moment} x={x(moment)} y={HEIGHT - 8} text-anchor="middle">
            {at(moment)}
          </text>
        ))}
      {midnight > past.begins && (
        <>
          <path class="ax0" d={`M${x(midnight)}.5 ${TOP}V${BOTTOM + 6}`} />
          {x(midnight) < width - 80 && (
            <text x={x(midnight) + 6} y={TOP + 10}>
              {weekdayOf(midnight)}
            </text>
          )}
        </>
      )}
    </>
  );
}
