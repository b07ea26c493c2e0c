// Takes all readings of a span and saves them as a file.
import { useEffect, useRef, useState } from "preact/hooks";
import { api } from "../../api/client";
import { noted } from "../../api/session";
import { plantZone } from "../../format/clock";
import { language } from "../../language/words";
import { Copied } from "../../parts/Copied";
import { saveText } from "../../parts/csvFile";
import { type Format, useDownload } from "../../parts/useDownload";
import { exported } from "./readings";
import { type Days, moments } from "../../format/days";
import { w } from "./words";

type Present = { text: string; isWrong?: boolean; about?: number };

export function ReadingsFile({ days, selector }: { days: Days; selector: string }) {
  const [withMissed, setWithMissed] = useState(false);
  const [present, setPresent] = useState<Present>();
  const running = useRef<AbortController>(undefined);
  const [isRunning, setRunning] = useState(false);
  useEffect(() => () => running.current?.abort(), []);
  const zone = plantZone.value;

  const save = async () => {
    const span = moments(days, zone);
    if (!span || span.from >= span.to) return setPresent({ text: w.wrongDays, isWrong: true });
    const stop = (running.current = new AbortController());
    const onRows = (rows: number, about: number) => setPresent({ text: w.rows(rows, about) });
    const end = await exported({ ...span, selector, missed: withMissed }, zone, onRows, stop.signal);
    if (end === "cut") return setPresent({ text: w.cut, isWrong: true });
    if ("tooMany" in end) return setPresent({ text: w.tooMany(end.tooMany), about: end.tooMany });
    saveText(`readings-${days.first}-${days.last}.csv`, end.parts);
    setPresent({ text: w.saved(end.rows) });
  };
  const { download, line } = useDownload();
  const saveFromNode = (format: Format, call: typeof api.workbooks.readings) => {
    const span = moments(days, zone);
    if (!span || span.from >= span.to) return setPresent({ text: w.wrongDays, isWrong: true });
    setPresent(undefined);
    download(`readings-${days.first}-${days.last}`, format, (options) => call({ ...span, selector, missed: withMissed, workbookLanguage: language.value }, options));
  };
  const begin = () => {
    setRunning(true);
    save()
      .catch((error: unknown) => setPresent(running.current?.signal.aborted ? undefined : { text: noted(error).text, isWrong: true }))
      .finally(() => setRunning(false));
  };
  return (
    <div class="below">
      <label class="row">
        <input type="checkbox" checked={withMissed} onChange={(event) => setWithMissed(event.currentTarget.checked)} />
        {w.missed}
      </label>
      <div class="row wrap save">
        {isRunning ? (
          <button class="btn" onClick={() => running.current?.abort()}>
            {w.stop}
          </button>
        ) : (
          <button class="btn main" onClick={begin}>
            {w.save}
          </button>
        )}
        <button class="btn" onClick={() => saveFromNode("xlsx", api.workbooks.readings)}>
          {w.workbook}
        </button>
        <button class="btn" onClick={() => saveFromNode("parquet", api.readings.exportParquet)}>
          {w.parquet}
        </button>
        {line}
        <span class={`small ${present?.isWrong ? "bad" : "dim"}`} role="status">
          {present?.text}
        </span>
      </div>
      {present?.about && <Copied text={command(days, selector, withMissed)} />}
      <p class="small dim">{w.limits}</p>
    </div>
  );
}

/** The day after the last one is the first that is not taken. */
function command({ first, last }: Days, selector: string, withMissed: boolean): string {
  const end = new Date(Date.parse(`${last}T00:00Z`) + 86_400_000).toISOString().slice(0, 10);
  const options = [selector && `--for '${selector}'`, withMissed && "--missed"].filter(Boolean);
  return ["hearth reading export readings.csv", `--from ${first} --to ${end}`, ...options].join(" ");
}
