// The days of the period: energy against the period before, the weather, and the temperatures of water and rooms.
import type { GetHeatReply, HeatDay } from "../../api/generated/heat_pb";
import { at, type Subject } from "../../browser/places";
import { said } from "../../language/words";
import { DayCharts, type Plot, type Series } from "../heat/DayCharts";
import { figureName, ROOM } from "../heat/figures";
import { ROOM_CLASSES } from "../heat/Rooms";
import { Months } from "./Months";
import { Signature } from "./Signature";
import { w } from "./words";

const estimated = ({ figures }: HeatDay): number | undefined => (figures?.estimatedShare ? (figures.energy ?? 0) * figures.estimatedShare : undefined);

function plots({ days, previousDays, unit }: GetHeatReply): Plot[] {
  // Months differ in length.
  const before = previousDays.slice(0, days.length);
  return [
    {
      title: w.perDay,
      unit,
      height: 190,
      fromZero: true,
      series: [
        { name: w.energy, values: days.map((day) => day.figures?.energy), shape: "bars", colour: "heat" },
        { name: w.estimated, values: days.map(estimated), shape: "bars", colour: "estimated" },
        { name: w.previous, values: before.map((day) => day.figures?.energy), shape: "dashed", colour: "faint" },
      ],
    },
    {
      title: w.outdoorTitle,
      unit: "°C",
      height: 90,
      fromZero: false,
      series: [
        { name: w.outdoor, values: days.map((day) => day.outdoorCelsius), shape: "line", colour: "outdoor" },
        { name: w.outdoorBefore, values: before.map((day) => day.outdoorCelsius), shape: "dashed", colour: "faint" },
      ],
    },
    {
      title: w.water,
      unit: "°C",
      height: 110,
      fromZero: false,
      series: [
        { name: w.supply, values: days.map((day) => day.figures?.supplyCelsius), shape: "line", colour: "supply" },
        { name: w.return, values: days.map((day) => day.figures?.returnCelsius), shape: "line", colour: "return" },
      ],
    },
  ];
}

/** Plots without values are not drawn, so these need room sensors. */
function roomPlots({ days }: GetHeatReply): Plot[] {
  const rooms = days.map((day) => day.figures?.rooms);
  const temperature: Plot = {
    title: figureName(ROOM),
    unit: "°C",
    height: 90,
    fromZero: false,
    series: [
      { name: w.mean, values: rooms.map((day) => day?.meanCelsius), shape: "line", colour: "heat" },
      { name: w.target, values: rooms.map((day) => day?.targetCelsius), shape: "dashed", colour: "supply" },
    ],
  };
  const series = ROOM_CLASSES.map(
    ({ key, sign, name }): Series => ({ name: `${sign} ${said(name)}`, values: rooms.map((day) => day?.[key]), shape: "stack", colour: key }),
  );
  const hasSeveral = rooms.some((day) => day && day.homeDays > 1);
  return hasSeveral ? [temperature, { title: w.spread, unit: "", height: 120, fromZero: true, series }] : [temperature];
}

/** A longer period is drawn by the month. */
const DAYS_MAX = 100;

export function Charts({ heat, subject }: { heat: GetHeatReply; subject: Subject }) {
  const figures = heat.total?.figures;
  if (!figures?.days && !figures?.rooms) return null;
  return (
    <div class="sec heat-charts">
      {heat.days.length > DAYS_MAX ? (
        <Months heat={heat} subject={subject} />
      ) : (
        <DayCharts days={heat.days.map(({ day }) => day)} plots={[...plots(heat), ...roomPlots(heat)]} />
      )}
      {heat.outdoorCelsius === undefined ? (
        <p class="small dim">
          {w.noWeather}{" "}
          <a class="link" href={at.billing("import")}>
            {w.importWeather}
          </a>
        </p>
      ) : (
        figures.days > 0 && <Signature heat={heat} />
      )}
    </div>
  );
}
