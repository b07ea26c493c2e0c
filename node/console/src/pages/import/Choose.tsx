// Before a file is chosen: the file, the present list as a beginning, and what the columns mean.
import { useState } from "preact/hooks";
import { api } from "../../api/client";
import { whyNot } from "../../api/rights";
import { useDownload } from "../../parts/useDownload";
import { ChooseFile } from "./ChooseFile";
import { openFile } from "./draft";
import { KINDS, PLACES, type What } from "./kinds";
import { columnsOf, w } from "./words";

export function Choose({ what }: { what: What }) {
  const [isOver, setOver] = useState(false);
  const drop = (event: DragEvent) => {
    event.preventDefault();
    setOver(false);
    const file = event.dataTransfer?.files[0];
    if (file && !whyNot(KINDS[what].call)) void openFile(file, what);
  };
  const over = (event: DragEvent) => {
    event.preventDefault();
    setOver(true);
  };
  return (
    <div class="pane r live import-start">
      <section onDrop={drop} onDragOver={over} onDragLeave={() => setOver(false)}>
        <div class="panel import-drop" data-over={isOver || undefined}>
          <ChooseFile what={what} look="main">
            {w.choose}
          </ChooseFile>
          <p class="small dim">{w.drop}</p>
        </div>
        <Present what={what} />
      </section>
      <Columns what={what} />
    </div>
  );
}

function Present({ what }: { what: What }) {
  const { download, line } = useDownload();
  return (
    <div class="panel">
      <h2 class="h2">{w.present}</h2>
      <p class="small dim import-about">{w.presentText}</p>
      <div class="row wrap">
        <button type="button" class="btn" onClick={() => download(what, "xlsx", (options) => api.workbooks.list({ kind: what }, options))}>
          {w.presentAs("XLSX")}
        </button>
        <button type="button" class="btn" onClick={() => download(what, "csv", (options) => api.lists.export({ kind: what }, options))}>
          {w.presentAs("CSV")}
        </button>
        {line}
      </div>
    </div>
  );
}

function Columns({ what }: { what: What }) {
  const { columns, needed } = KINDS[what];
  const named = columns.filter((column) => column in columnsOf) as (keyof typeof columnsOf)[];
  return (
    <aside>
      <h2 class="h2">{w.columns}</h2>
      <p class="small dim import-about">{w.columnsText}</p>
      <table class="tbl">
        <tbody>
          {named.map((column) => (
            <tr key={column}>
              <td class="mono">{column}</td>
              <td>
                {needed.includes(column) && <b class="med">{w.needed}: </b>}
                {columnsOf[column]}
              </td>
            </tr>
          ))}
          <tr>
            <td class="mono">{PLACES.join(" ")}</td>
            <td>{columnsOf.places}</td>
          </tr>
        </tbody>
      </table>
    </aside>
  );
}
