// Each subject over the whole period, and against the year before.
import type { ComparedValue, CompareReply } from "../../api/generated/heat_pb";
import { at } from "../../browser/places";
import { changeText, shareText, shown } from "../../parts/heat/figures";
import { Swatch } from "../../parts/lines/LineChart";
import { placeText } from "../../parts/placeNames";
import { allValues, printer, seriesName, subjectOf } from "./texts";
import { w } from "./words";

function changeOf(change: number | undefined, isTemperature: boolean): string {
  if (change === undefined) return "–";
  return isTemperature ? `${change >= 0.05 ? "+" : ""}${shown(change, 1)} K` : changeText(change);
}

export function Totals({ comparison }: { comparison: CompareReply }) {
  const { unit, series, isSum, isTemperature } = comparison;
  const totals = series.flatMap(({ total, earlierTotal }) => [total, earlierTotal]);
  const print = printer(unit, totals);
  const hasYearBefore = series.some(({ earlierTotal }) => earlierTotal);
  const hasEarlierValues = series.some(({ earlierTotal }) => earlierTotal?.value !== undefined);
  const cell = (total?: ComparedValue) => (
    <td class="num">
      {print(total)}
      {Boolean(total?.estimatedShare) && <div class="tiny faint">{w.estimated(shareText(total?.estimatedShare ?? 0))}</div>}
    </td>
  );
  return (
    <div class="scroll live compare-totals">
      <table class="tbl">
        <thead>
          <tr>
            <th>{w.subject}</th>
            <th class="num">
              {isSum ? w.sum : w.mean}
              <span class="u">{unit}</span>
            </th>
            {hasYearBefore && (
              <>
                <th class="num">
                  <Swatch look={4} isDashed /> {w.yearBefore}
                </th>
                <th class="num">{w.change}</th>
              </>
            )}
          </tr>
        </thead>
        <tbody>
          {series.map((one, look) => {
            const { meter, place } = subjectOf(one);
            return (
              <tr key={look}>
                <td>
                  <Swatch look={look} />{" "}
                  <a class="link" href={meter ? at.meter(meter) : at.plant(place)}>
                    {seriesName(one)}
                  </a>
                  {meter && <div class="tiny faint">{placeText(one.place, 3)}</div>}
                </td>
                {cell(one.total)}
                {hasYearBefore && (
                  <>
                    {cell(one.earlierTotal)}
                    <td class="num nowrap">{changeOf(one.change, isTemperature)}</td>
                  </>
                )}
              </tr>
            );
          })}
        </tbody>
      </table>
      {[...totals, ...allValues(comparison)].some((one) => one?.isPartial) && <p class="tiny dim">{w.partial}</p>}
      {hasYearBefore && <p class="tiny dim">{hasEarlierValues ? w.paired : w.noEarlier}</p>}
    </div>
  );
}
