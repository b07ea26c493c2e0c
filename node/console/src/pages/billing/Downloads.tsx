// A run as files. The cluster writes them.
import { api } from "../../api/client";
import { Billing } from "../../api/generated/billing_pb";
import { LANGUAGES, language as spoken } from "../../language/words";
import { Act } from "../../parts/Act";
import { Dialog } from "../../parts/Dialog";
import { Select, useForm } from "../../parts/Field";
import { type Format, useDownload } from "../../parts/useDownload";
import { w } from "./words";

interface Wanted {
  format: Format;
  table?: string;
  language?: string;
  workbookLanguage?: string;
  statement?: string;
}

/** Buttons that save a file, and a line that says how far that is. */
export function useDownloads(run: number) {
  const { download, line } = useDownload();
  const save = (wanted: Wanted) => {
    const stem = ["run", run, wanted.table, wanted.statement, wanted.language].filter(Boolean).join("-");
    download(stem, wanted.format, (options) => api.billing.exportRun({ run, byteOrderMark: wanted.format === "csv", ...wanted }, options));
  };
  const button = (text: string, wanted: Wanted) => (
    <Act key={text} call={Billing.method.exportRun} onClick={() => save(wanted)}>
      {text}
    </Act>
  );
  return { button, line };
}

export function Downloads({ run, onClose }: { run: number; onClose: () => void }) {
  const { button, line } = useDownloads(run);
  const [{ language }, field] = useForm({ language: "" });
  return (
    <Dialog label={w.downloadTitle(run)} onClose={onClose}>
      <div class="dlg billing-downloads">
        <h2 class="h2">{w.downloadTitle(run)}</h2>
        <p class="small dim ask">{w.workbook}</p>
        <div class="row wrap">{button("XLSX", { format: "xlsx", workbookLanguage: spoken.value })}</div>
        <p class="small dim ask">{w.csv}</p>
        <div class="row wrap">
          {button(w.statements, { format: "csv", table: "statements" })}
          {button(w.charges, { format: "csv", table: "charges" })}
          {button(w.rows, { format: "csv", table: "rows" })}
          {button(w.balance, { format: "csv", table: "balances" })}
        </div>
        <Select label={w.printable} class="ask" among={[["", w.ownLanguage], ...LANGUAGES]} {...field("language")} />
        <div class="row wrap">
          {button(w.onePdf, { format: "pdf", language })}
          {button(w.eachPdf, { format: "zip", language })}
          {button("HTML", { format: "html", language })}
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
