// A run as files. The cluster writes them.
import { useEffect, useMemo, useState } from "preact/hooks";
import { api } from "../../api/client";
import { Billing } from "../../api/generated/billing_pb";
import { noted } from "../../api/session";
import { bytes } from "../../format/number";
import { Act } from "../../parts/Act";
import { saveFile } from "../../parts/csvFile";
import { Dialog } from "../../parts/Dialog";
import { w } from "./words";

const TYPES = {
  xlsx: "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
  csv: "text/csv;charset=utf-8",
  html: "text/html;charset=utf-8",
};

interface Wanted {
  format: keyof typeof TYPES;
  table?: string;
  language?: string;
  statement?: string;
}

/** Buttons that save a file, and a line that says how far that is. A file is only saved if it came whole. */
export function useDownloads(run: number) {
  const [state, setState] = useState<{ text: string; isBusy?: boolean; isWrong?: boolean }>({ text: "" });
  const stop = useMemo(() => new AbortController(), []);
  useEffect(() => () => stop.abort(), []);
  const save = async (wanted: Wanted) => {
    const parts: BlobPart[] = [];
    let size = 0;
    setState({ text: w.starting, isBusy: true });
    for await (const { data } of api.billing.exportRun({ run, byteOrderMark: wanted.format === "csv", ...wanted }, { signal: stop.signal })) {
      parts.push(data.slice());
      size += data.length;
      setState({ text: w.received(bytes(size)), isBusy: true });
    }
    const name = `${["run", run, wanted.table, wanted.statement, wanted.language].filter(Boolean).join("-")}.${wanted.format}`;
    saveFile(name, parts, TYPES[wanted.format]);
    setState({ text: w.saved(name) });
  };
  const failed = (error: unknown) => setState({ text: noted(error).text, isWrong: true });
  const button = (text: string, wanted: Wanted) => (
    <Act call={Billing.method.exportRun} onClick={() => state.isBusy || save(wanted).catch(failed)}>
      {text}
    </Act>
  );
  const line = (
    <p class={`small ${state.isWrong ? "bad" : "dim"}`} role="status">
      {state.text}
    </p>
  );
  return { button, line };
}

export function Downloads({ run, onClose }: { run: number; onClose: () => void }) {
  const { button, line } = useDownloads(run);
  return (
    <Dialog label={w.downloadTitle(run)} onClose={onClose}>
      <div class="dlg billing-downloads">
        <h2 class="h2">{w.downloadTitle(run)}</h2>
        <p class="small dim ask">{w.workbook}</p>
        <div class="row wrap">{button("XLSX", { format: "xlsx" })}</div>
        <p class="small dim ask">{w.csv}</p>
        <div class="row wrap">
          {button(w.statements, { format: "csv", table: "statements" })}
          {button(w.charges, { format: "csv", table: "charges" })}
          {button(w.rows, { format: "csv", table: "rows" })}
        </div>
        <p class="small dim ask">{w.printable}</p>
        <div class="row wrap">
          {button("English", { format: "html", language: "en" })}
          {button("中文", { format: "html", language: "zh" })}
        </div>
        <div class="row end">
          {line}
          <button type="button" class="btn" data-first onClick={onClose}>
            {w.close}
          </button>
        </div>
      </div>
    </Dialog>
  );
}
