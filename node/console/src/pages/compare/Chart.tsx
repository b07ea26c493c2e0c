// The series of a comparison as lines. Those of the year before are dashed.
import type { ComparedStep, ComparedValue, CompareReply } from "../../api/generated/heat_pb";
import { yearlyText } from "../../format/calendar";
import { plantZone } from "../../format/clock";
import { dayOf } from "../../format/days";
import { LineChart, Swatch, type Tip } from "../../parts/lines/LineChart";
import { type Time, times } from "../../parts/times";
import { allValues, printer, seriesName, stepName } from "./texts";
import { w } from "./words";

/** The room that the name of a month needs, where a day needs 1. */
const MONTH_WIDTH = 1.6;

const middle = ({ begin, end }: ComparedStep): number => (begin + end) / 2;

const dayInYear = (moment: number): string => yearlyText(dayOf(moment, plantZone.value).slice(5));

/** Times of day, with the day in place of midnight. */
const hourTimes = (from: number, to: number, most: number): Time[] =>
  times(from, to, most).map(({ at, text }) => ({ at, text: text === "00:00" ? dayInYear(at) : text }));

/** The names of every so many days or months. */
function stepTimes({ step, steps }: CompareReply, most: number): Time[] {
  const isLong = step === "month" || steps.length > 366;
  const each = Math.ceil(((isLong ? MONTH_WIDTH : 1) * steps.length) / most);
  const name = (begin: number) => (isLong ? stepName(step, begin) : dayInYear(begin));
  return steps.filter((_, index) => index % each === each >> 1).map((one) => ({ at: middle(one), text: name(one.begin) }));
}

export function Chart({ comparison, title }: { comparison: CompareReply; title: string }) {
  const { unit, step, steps, series, isSum, isTemperature } = comparison;
  const from = steps[0]?.begin ?? 0;
  const to = steps.at(-1)?.end ?? 1;
  const print = printer(unit, allValues(comparison));
  const points = (values: readonly ComparedValue[]) =>
    values.map(({ value, isPartial }, index) => ({ at: middle(steps[index]!), value, isPartial: isSum && isPartial }));
  const earlier = series.map(({ earlierValues }, look) => ({ look, isDashed: true, points: points(earlierValues) }));
  const lines = [...earlier, ...series.map(({ values }, look) => ({ look, points: points(values) }))];
  const tip = (moment: number): Tip | undefined => {
    const index = steps.findIndex(({ end }) => moment <= end);
    const pointed = steps[index];
    if (!pointed) return undefined;
    const content = (
      <table>
        <tbody>
          <tr>
            <td class="dim">{unit}</td>
            <th>{stepName(step, pointed.begin)}</th>
            {pointed.earlierBegin > 0 && <th>{stepName(step, pointed.earlierBegin)}</th>}
          </tr>
          {series.map((one, look) => (
            <tr key={look}>
              <td>
                <Swatch look={look} /> {seriesName(one)}
              </td>
              <td>{print(one.values[index])}</td>
              {pointed.earlierBegin > 0 && <td>{print(one.earlierValues[index])}</td>}
            </tr>
          ))}
        </tbody>
      </table>
    );
    return { at: middle(pointed), content };
  };
  const under = (most: number) => (step === "hour" ? hourTimes(from, to, most) : stepTimes(comparison, most));
  return <LineChart label={w.chart(title)} from={from} to={to} lines={lines} isFromZero={!isTemperature} times={under} tip={tip} />;
}
