// What the lists of a run are compared with, and the order that puts its odd amounts first.
import type { EarlierPeriod } from "../../api/generated/billing_pb";
import { changed } from "../../browser/address";
import { period } from "../../format/days";
import { changeText } from "../../parts/BillRows";
import { askedSort } from "../../parts/SortHeading";
import { w } from "./words";

export const CHANGED_MOST = "-unexpected";

export function comparedText(earlier: EarlierPeriod, sort: string): string {
  const { usualChange } = earlier;
  return sort === CHANGED_MOST && usualChange !== undefined ? w.usualChange(period(earlier), changeText(usualChange)) : w.comparedWith(period(earlier));
}

export function Compared({ earlier }: { earlier?: EarlierPeriod }) {
  if (!earlier) return null;
  return (
    <p class="small dim">
      {comparedText(earlier, askedSort())}{" "}
      {askedSort() !== CHANGED_MOST && (
        <a class="link" href={changed({ sort: CHANGED_MOST, page: undefined })}>
          {w.changedMostFirst}
        </a>
      )}
    </p>
  );
}
