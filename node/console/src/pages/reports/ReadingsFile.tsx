// Saves all readings of a span as a file, which the cluster writes.
import { useState } from "preact/hooks";
import { api } from "../../api/client";
import { fileParts } from "../../api/files";
import { plantZone } from "../../format/clock";
import { type Days, moments } from "../../format/days";
import { language } from "../../language/words";
import { useDownload } from "../../parts/useDownload";
import { w } from "./words";

interface Wanted {
  from: number;
  to: number;
  selector: string;
  missed: boolean;
  workbookLanguage: string;
}

const csv = ({ from, to, selector, missed }: Wanted, options: { signal: AbortSignal }) =>
  fileParts("readings.csv", { from: String(from), to: String(to), selector, missed: String(missed), bom: "true" }, options);

const CALLS = { csv, xlsx: api.workbooks.readings, parquet: api.readings.exportParquet };

export function ReadingsFile({ days, selector }: { days: Days; selector: string }) {
  const [missed, setMissed] = useState(false);
  const [isSpanWrong, setSpanWrong] = useState(false);
  const { download, line, isBusy, stop } = useDownload();
  const save = (format: keyof typeof CALLS) => {
    const span = moments(days, plantZone.value);
    if (!span || span.from >= span.to) return setSpanWrong(true);
    setSpanWrong(false);
    const wanted = { ...span, selector, missed, workbookLanguage: language.value };
    download(`readings-${days.first}-${days.last}`, format, (options) => CALLS[format](wanted, options));
  };
  return (
    <div class="below">
      <label class="row">
        <input type="checkbox" checked={missed} onChange={(event) => setMissed(event.currentTarget.checked)} />
        {w.missed}
      </label>
      <div class="row wrap save">
        <button type="button" class={isBusy ? "btn" : "btn main"} onClick={isBusy ? stop : () => save("csv")}>
          {isBusy ? w.stop : w.save}
        </button>
        <button type="button" class="btn" onClick={() => save("xlsx")}>
          {w.workbook}
        </button>
        <button type="button" class="btn" onClick={() => save("parquet")}>
          {w.parquet}
        </button>
        {line}
        <span class="small bad" role="status">
          {isSpanWrong && w.wrongDays}
        </span>
      </div>
      <p class="small dim">{w.limits}</p>
    </div>
  );
}
