// Saves a file that the cluster writes, and says in a line how far that is. A file is only saved if it came whole.
import { useEffect, useRef, useState } from "preact/hooks";
import type { ListPart } from "../api/generated/admin_pb";
import { noted } from "../api/session";
import { rowText } from "../codes/rows";
import { bytes, number } from "../format/number";
import { words } from "../language/words";
import { saveFile } from "./csvFile";

const w = words({
  starting: ["Starting…", "正在开始…", "Startet…"],
  received: (size: string) => [`${size} received…`, `已接收 ${size}…`, `${size} empfangen…`],
  letters: (done: number, total: number) => [
    `${number(done)} of ${number(total)} letters…`,
    `${number(done)} / ${number(total)} 份…`,
    `${number(done)} von ${number(total)} Briefen…`,
  ],
  saved: (name: string) => [`Saved: ${name}`, `已保存：${name}`, `Gespeichert: ${name}`],
});

const TYPES = {
  xlsx: "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
  parquet: "application/vnd.apache.parquet",
  csv: "text/csv;charset=utf-8",
  html: "text/html;charset=utf-8",
  pdf: "application/pdf",
  zip: "application/zip",
};

export type Format = keyof typeof TYPES;
type Part = Pick<ListPart, "data"> & Partial<Pick<ListPart, "done" | "total" | "warnings">>;
type Call = (options: { signal: AbortSignal }) => AsyncIterable<Part>;

export function useDownload() {
  const [state, setState] = useState<{ text: string; isBusy?: boolean; isWrong?: boolean }>({ text: "" });
  const running = useRef<AbortController>(undefined);
  const stop = () => running.current?.abort();
  useEffect(() => stop, []);
  const save = async (name: string, format: Format, call: Call) => {
    const parts: BlobPart[] = [];
    const notes: string[] = [];
    let size = 0;
    setState({ text: w.starting, isBusy: true });
    running.current = new AbortController();
    for await (const { data, done = 0, total, warnings = [] } of call({ signal: running.current.signal })) {
      // The browser keeps a large file on its disk, not in this page's memory.
      parts.push(new Blob([data.slice()]));
      size += data.length;
      notes.push(...warnings.map(rowText));
      setState({ text: total ? w.letters(done, total) : w.received(bytes(size)), isBusy: true });
    }
    saveFile(name, parts, TYPES[format]);
    setState({ text: [w.saved(name), ...notes].join(" · "), isWrong: notes.length > 0 });
  };
  const failed = (error: unknown) => setState(running.current?.signal.aborted ? { text: "" } : { text: noted(error).text, isWrong: true });
  const download = (stem: string, format: Format, call: Call) => void (state.isBusy || save(`${stem}.${format}`, format, call).catch(failed));
  const line = (
    <p class={`small ${state.isWrong ? "bad" : "dim"}`} role="status">
      {state.text}
    </p>
  );
  return { download, line, isBusy: Boolean(state.isBusy), stop };
}
