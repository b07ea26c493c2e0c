// Leads to the reports that go with missing readings.
import { at } from "../../browser/places";
import { w } from "./words";

export function ReportLinks() {
  return (
    <div class="row wrap">
      <a class="btn" href={at.reports("flagged")}>
        {w.flaggedReadings}
      </a>
      <a class="btn" href={at.reports("rate")}>
        {w.readRate}
      </a>
      <a class="btn" href={at.reports("daily")}>
        {w.dailyReport}
      </a>
    </div>
  );
}
