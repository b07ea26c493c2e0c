// Before a file is chosen: the file, the present list as a beginning, and what the columns mean.
import { useState } from "preact/hooks";
import { api } from "../../api/client";
import type { Failure } from "../../api/failure";
import { whyNot } from "../../api/rights";
import { noted } from "../../api/session";
import { saveFile } from "../../parts/csvFile";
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

async function savePresent(kind: What): Promise<void> {
  const parts: BlobPart[] = [];
  for await (const { data } of api.lists.export({ kind })) parts.push(data.slice());
  saveFile(`${kind}.csv`, parts);
}

function Present({ what }: { what: What }) {
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<Failure>();
  const save = async () => {
    setBusy(true);
    await savePresent(what).catch((error: unknown) => setFailure(noted(error)));
    setBusy(false);
  };
  return (
    <div class="panel row wrap">
      <button class="btn" onClick={() => void save()} disabled={isBusy}>
        {w.present}
      </button>
      <p class="small dim">{w.presentText}</p>
      {failure && (
        <p class="small bad" role="alert">
          {failure.text}
        </p>
      )}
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
