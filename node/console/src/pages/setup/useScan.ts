// Scans a line for as long as its draft wants that, and puts what is found into the draft.
import { ConnectError } from "@connectrpc/connect";
import { useEffect, useState } from "preact/hooks";
import { api } from "../../api/client";
import type { Failure } from "../../api/failure";
import type { ScanReport } from "../../api/generated/admin_pb";
import { noted } from "../../api/session";
import { type Change, type Draft, withReport } from "./draft";
import { scanRequest } from "./scanFields";

/** The line's former scan ends with the probe that it is making. So long is waited for that. */
const ATTEMPTS = 40;
const PAUSE_MS = 250;

export interface Scan {
  /** The last one. */
  report?: ScanReport;
  failure?: Failure;
}

const isUnderWay = (error: unknown): boolean => ConnectError.from(error).metadata.get("hearth-code") === "scan-under-way";

export function useScan(name: string, draft: Draft, change: Change): Scan {
  const [scan, setScan] = useState<Scan>({});
  useEffect(() => {
    if (!name || draft.scan === 0) return;
    const stop = new AbortController();
    const request = { name, ...scanRequest(draft.fields) };
    const follow = async (attempt: number): Promise<void> => {
      try {
        for await (const report of api.lines.scan(request, { signal: stop.signal })) {
          setScan({ report });
          if (report.meters.length > 0 || report.over) change(({ found }) => ({ found: withReport(found, report.meters, report.over) }));
          // Any other end leaves the scan wanted: a reload makes it again, and shows its advice.
          if (report.over && report.meters.length > 0) change(() => ({ scan: 0 }));
        }
      } catch (error) {
        if (stop.signal.aborted) return;
        if (isUnderWay(error) && attempt < ATTEMPTS) return void setTimeout(() => follow(attempt + 1), PAUSE_MS);
        setScan(({ report }) => ({ report, failure: noted(error) }));
      }
    };
    setScan({});
    void follow(1);
    return () => stop.abort();
  }, [name, draft.scan]);
  return scan;
}
