// The days of the period: energy against the period before, the weather, and the water's temperatures.
import type { GetHeatReply, HeatDay } from "../../api/generated/heat_pb";
import { at } from "../../browser/places";
import { DayCharts, type Plot } from "../../parts/heat/DayCharts";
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

export function Charts({ heat }: { heat: GetHeatReply }) {
  if (!heat.total?.figures?.days) return null;
  return (
    <div class="sec heat-charts">
      <DayCharts days={heat.days.map(({ day }) => day)} plots={plots(heat)} />
      {heat.outdoorCelsius === undefined ? (
        <p class="small dim">
          {w.noWeather}{" "}
          <a class="link" href={at.billing("import")}>
            {w.importWeather}
          </a>
        </p>
      ) : (
        <Signature heat={heat} />
      )}
    </div>
  );
}
