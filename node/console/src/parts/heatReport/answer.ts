// The figures in sentences.
import type { GetHeatReply } from "../../api/generated/heat_pb";
import { period } from "../../format/days";
import { number } from "../../format/number";
import { amount } from "../heat/figures";
import { w } from "./words";

/** A smaller difference explains nothing. */
const WEATHER_KELVIN = 0.5;

function weather({ outdoorCelsius: present, previousOutdoorCelsius: before }: GetHeatReply): string {
  if (present === undefined || before === undefined || Math.abs(present - before) < WEATHER_KELVIN) return w.stop;
  return (present < before ? w.colder : w.warmer)(number(Math.abs(present - before), 1));
}

export function answer(heat: GetHeatReply): string {
  const { figures, change } = heat.total ?? {};
  if (figures?.energy === undefined) return figures?.rooms ? "" : w.nothing;
  const used = w.used(amount(figures.energy, heat.unit), period(heat));
  if (change === undefined) return used;
  const percent = Math.round(100 * change);
  const before = period({ from: heat.previousFrom, to: heat.from });
  return `${used} ${percent === 0 ? w.same(before) : (percent > 0 ? w.more : w.less)(Math.abs(percent), before)}${weather(heat)}`;
}

/** What somebody must know who compares the figures. */
export function remarks({ total, days, previousDays, below, unit }: GetHeatReply): string[] {
  const { figures, previous } = total ?? {};
  const all = [
    figures?.days && figures.days < days.length && w.partly(figures.days, days.length),
    previous?.days && previous.days < previousDays.length && w.partlyBefore(previous.days, previousDays.length),
    previous?.days === previousDays.length && previous.days !== days.length && w.longer(previous.days),
    figures?.energy !== undefined && below?.energy !== undefined && w.balance(amount(figures.energy, unit), amount(below.energy, unit)),
  ];
  return all.filter((remark) => typeof remark === "string");
}
