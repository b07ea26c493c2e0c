// The months of a long period: energy beside the same months a year before, and the temperatures of water and rooms.
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { CompareReply, ComparedValue, GetHeatReply } from "../../api/generated/heat_pb";
import type { Subject } from "../../browser/places";
import { monthText } from "../../format/calendar";
import { plantZone } from "../../format/clock";
import { dayOf } from "../../format/days";
import { DayCharts, type Plot } from "../heat/DayCharts";
import { figureName, ROOM } from "../heat/figures";
import { w } from "./words";

const QUANTITIES = ["energy", "supply_temp", "return_temp", "room_temp"] as const;

const plain = (values: readonly ComparedValue[] = []) => values.map(({ value }) => value);
const valuesOf = (reply?: CompareReply) => plain(reply?.series[0]?.values);

function plots([energy, supply, back, room]: readonly CompareReply[]): Plot[] {
  const { values = [], earlierValues } = energy?.series[0] ?? {};
  const estimated = values.map(({ value = 0, estimatedShare }) => (estimatedShare ? value * estimatedShare : undefined));
  return [
    {
      title: w.perMonth,
      unit: energy?.unit ?? "",
      height: 190,
      fromZero: true,
      series: [
        { name: w.energy, values: plain(values), shape: "bars", colour: "heat" },
        { name: w.estimated, values: estimated, shape: "bars", colour: "estimated" },
        { name: w.yearBefore, values: plain(earlierValues), shape: "dashed", colour: "faint" },
      ],
    },
    {
      title: w.water,
      unit: "°C",
      height: 110,
      fromZero: false,
      series: [
        { name: w.supply, values: valuesOf(supply), shape: "line", colour: "supply" },
        { name: w.return, values: valuesOf(back), shape: "line", colour: "return" },
      ],
    },
    { title: figureName(ROOM), unit: "°C", height: 90, fromZero: false, series: [{ name: w.mean, values: valuesOf(room), shape: "line", colour: "heat" }] },
  ];
}

export function Months({ heat: { from, to, unit }, subject: { place, meter } }: { heat: GetHeatReply; subject: Subject }) {
  const ask = async (options: { signal: AbortSignal }) => {
    const replies: CompareReply[] = [];
    // One after the other: a node runs only a few such calls at once.
    for (const quantity of QUANTITIES) {
      const request = { subjects: [{ selector: place, meter }], quantity, from, to, unit, step: "month", yearBefore: quantity === "energy" };
      replies.push(await api.heat.compare(request, options));
    }
    return replies;
  };
  const { value: replies, failure } = current(useAnswer(ask, [place, meter, from, to, unit]));
  if (!replies) return <p class="small dim">{failure?.text}</p>;
  const months = replies[0]?.steps.map(({ begin }) => dayOf(begin, plantZone.value).slice(0, -3)) ?? [];
  const partial = months.filter((_, index) => replies[0]?.series[0]?.values[index]?.isPartial);
  return (
    <div class="heat-months">
      <DayCharts days={months} nameOf={monthText} plots={plots(replies)} />
      {partial.length > 0 && <p class="tiny dim">{w.partialMonths(partial.map(monthText).join(", "))}</p>}
    </div>
  );
}
