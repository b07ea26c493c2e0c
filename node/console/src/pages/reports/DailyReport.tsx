// Saves the report of a day, which the cluster writes.
import { useState } from "preact/hooks";
import { api } from "../../api/client";
import { now, plantZone } from "../../format/clock";
import { dayBefore, dayOf } from "../../format/days";
import { language } from "../../language/words";
import { useDownload } from "../../parts/useDownload";
import { ValueInput } from "../../parts/ValueInput";
import { w } from "./words";

export function DailyReport() {
  const today = dayOf(now(), plantZone.value);
  const [chosen, choose] = useState<string>();
  const day = chosen ?? dayBefore(today);
  const { download, line } = useDownload();
  const save = (event: SubmitEvent) => {
    event.preventDefault();
    const format = event.submitter?.getAttribute("value") === "xlsx" ? "xlsx" : "html";
    download(`readings-${day}`, format, (options) => api.reports.day({ day, format, language: language.value }, options));
  };
  return (
    <form onSubmit={save}>
      <div class="row report">
        <ValueInput label={w.day} name="day" kind="day" required max={today} value={day} onValue={choose} />
      </div>
      <div class="below">
        <div class="row wrap save">
          <button type="submit" class="btn main" value="html">
            {w.html}
          </button>
          <button type="submit" class="btn" value="xlsx">
            {w.workbook}
          </button>
          {line}
        </div>
        <p class="small dim">{w.dailyFiles}</p>
      </div>
    </form>
  );
}
