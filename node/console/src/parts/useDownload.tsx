// Saves a file that the cluster writes, and says in a line how far that is. A file is only saved if it came whole.
import { useEffect, useMemo, useState } from "preact/hooks";
import type { ListPart } from "../api/generated/admin_pb";
import { noted } from "../api/session";
import { bytes } from "../format/number";
import { words } from "../language/words";
import { saveFile } from "./csvFile";

const w = words({
  starting: ["Starting…", "正在开始…"],
  received: (size: string) => [`${size} received…`, `已接收 ${size}…`],
  saved: (name: string) => [`Saved: ${name}`, `已保存：${name}`],
});

const TYPES = {
  xlsx: "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
  csv: "text/csv;charset=utf-8",
  html: "text/html;charset=utf-8",
};

export type Format = keyof typeof TYPES;
type Call = (options: { signal: AbortSignal }) => AsyncIterable<ListPart>;

export function useDownload() {
  const [state, setState] = useState<{ text: string; isBusy?: boolean; isWrong?: boolean }>({ text: "" });
  const stop = useMemo(() => new AbortController(), []);
  useEffect(() => () => stop.abort(), []);
  const save = async (name: string, format: Format, call: Call) => {
    const parts: BlobPart[] = [];
    let size = 0;
    setState({ text: w.starting, isBusy: true });
    for await (const { data } of call({ signal: stop.signal })) {
      parts.push(data.slice());
      size += data.length;
      setState({ text: w.received(bytes(size)), isBusy: true });
    }
    saveFile(name, parts, TYPES[format]);
    setState({ text: w.saved(name) });
  };
  const failed = (error: unknown) => setState({ text: noted(error).text, isWrong: true });
  const download = (stem: string, format: Format, call: Call) => void (state.isBusy || save(`${stem}.${format}`, format, call).catch(failed));
  const line = (
    <p class={`small ${state.isWrong ? "bad" : "dim"}`} role="status">
      {state.text}
    </p>
  );
  return { download, line };
}
