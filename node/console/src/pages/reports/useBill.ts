// A bill comes in parts: this collects them, and says how far it is.
import { useEffect, useState } from "preact/hooks";
import { api } from "../../api/client";
import type { Failure } from "../../api/failure";
import type { BillGroup, BillRow } from "../../api/generated/admin_pb";
import { noted } from "../../api/session";

export interface BillRequest {
  from: number;
  to: number;
  selector: string;
  counter: string;
  by: string;
  unit: string;
}

export interface Bill {
  rows: BillRow[];
  groups: BillGroup[];
  sum?: BillGroup;
  done: number;
  total: number;
  /** Nothing is missing. */
  isWhole: boolean;
  /** The stream ended before its last part. */
  isCut: boolean;
  failure?: Failure;
}

const NOTHING: Bill = { rows: [], groups: [], done: 0, total: 0, isWhole: false, isCut: false };

export function useBill(request: BillRequest, turn: number): Bill {
  const [bill, setBill] = useState<Bill>(NOTHING);
  useEffect(() => {
    const stop = new AbortController();
    const rows: BillRow[] = [];
    const groups: BillGroup[] = [];
    setBill(NOTHING);
    const collect = async () => {
      for await (const part of api.reports.bill(request, { signal: stop.signal })) {
        rows.push(...part.rows);
        groups.push(...part.groups);
        const { sum, done, total, isLast } = part;
        setBill({ rows, groups, sum, done, total, isWhole: isLast, isCut: false });
        if (isLast) return;
      }
      setBill((bill) => ({ ...bill, isCut: true }));
    };
    collect().catch((error: unknown) => {
      if (!stop.signal.aborted) setBill((bill) => ({ ...bill, failure: noted(error) }));
    });
    return () => stop.abort();
  }, [JSON.stringify(request), turn]);
  return bill;
}
