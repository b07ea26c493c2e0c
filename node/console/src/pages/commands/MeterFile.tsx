// The meters of a batch, from a file that the cluster reads.
import { useRef, useState } from "preact/hooks";
import { api } from "../../api/client";
import { Lists } from "../../api/generated/admin_pb";
import { noted } from "../../api/session";
import { rowText } from "../../codes/rows";
import { Act } from "../../parts/Act";
import { TABLE_FILES, uploaded } from "../../parts/tableFiles";
import { w } from "./words";

export interface ListedMeters {
  file: string;
  names: string[];
  notes: string[];
}

interface Props {
  listed?: ListedMeters;
  onListed: (listed?: ListedMeters) => void;
}

export function MeterFile({ listed, onListed }: Props) {
  const input = useRef<HTMLInputElement>(null);
  const [fault, setFault] = useState("");
  const read = async (file: File) => {
    const { names, notes, refusal } = await api.lists.readMeterNames({ file: await uploaded(file) });
    if (!refusal) return onListed({ file: file.name, names, notes: notes.map(rowText) });
    const row = [refusal.sheet, refusal.row].filter(Boolean).join("!");
    setFault(refusal.row ? w.inRow(file.name, row, rowText(refusal)) : `${file.name}: ${rowText(refusal)}`);
  };
  const chosen = ({ currentTarget: picker }: Event & { currentTarget: HTMLInputElement }) => {
    const file = picker.files?.[0];
    // The same file can be chosen again after it was changed.
    picker.value = "";
    if (!file) return;
    setFault("");
    read(file).catch((error: unknown) => setFault(noted(error).text));
  };
  if (listed) {
    return (
      <div class="row wrap meter-file">
        <span role="status">
          <b>{w.listed(listed.names.length, listed.file)}</b> <span class="small warn">{listed.notes.join(" · ")}</span>
        </span>
        <button type="button" class="btn bare" onClick={() => onListed()}>
          {w.byPlace}
        </button>
      </div>
    );
  }
  return (
    <div class="row wrap meter-file">
      <input ref={input} type="file" accept={TABLE_FILES} hidden onChange={chosen} />
      <Act call={Lists.method.readMeterNames} onClick={() => input.current?.click()}>
        {w.fromFile}
      </Act>
      <span class={`small ${fault ? "bad" : "dim"}`} role="status">
        {fault || w.fileHas}
      </span>
    </div>
  );
}
