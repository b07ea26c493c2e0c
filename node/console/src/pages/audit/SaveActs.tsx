import { useState } from "preact/hooks";
import type { Failure } from "../../api/failure";
import type { Act } from "../../api/generated/admin_pb";
import { noted } from "../../api/session";
import { plantZone } from "../../format/clock";
import { civilText } from "../../format/zoned";
import { saveCsv } from "../../parts/csvFile";
import { type Filter, allActs } from "./acts";
import { w } from "./words";

const columns = (): string[] => ["number", "at", "user", "address", "what", "reason", "done", "times", "result", `at [${plantZone.value}]`];

const cells = ({ number, at, user, address, what, reason, done, times, result }: Act): string[] =>
  [number, new Date(at).toISOString(), user, address, what, reason, done, times, result, civilText(at, plantZone.value)].map(String);

export function SaveActs({ filter }: { filter: Filter }) {
  const [rows, setRows] = useState<number>();
  const [failure, setFailure] = useState<Failure>();
  const save = async () => {
    setRows(0);
    setFailure(undefined);
    const done = (acts: Act[]) => saveCsv("audit.csv", [columns(), ...acts.map(cells)]);
    await allActs(filter, setRows).then(done, (error: unknown) => setFailure(noted(error)));
    setRows(undefined);
  };
  return (
    <>
      {failure && (
        <span class="small bad" role="alert">
          {failure.text}
        </span>
      )}
      <button class="btn" onClick={() => void save()} disabled={rows !== undefined}>
        {rows === undefined ? w.save : w.saving(rows)}
      </button>
    </>
  );
}
