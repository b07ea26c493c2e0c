// Saves the groups of all pages, in the order of the table.
import { api } from "../../../api/client";
import { ListPartSchema } from "../../../api/generated/admin_pb";
import { message } from "../../../api/numbers";
import type { Days } from "../../../format/days";
import { csvBytes } from "../../../parts/csvFile";
import { useDownload } from "../../../parts/useDownload";
import { w } from "../words";
import { csvRows, sortAmong } from "./columns";

export interface Question {
  span: { from: number; to: number; selector: string };
  by: string[];
  days: Days;
}

export function SaveRate({ span, by, days }: Question) {
  const { download, line } = useDownload();
  async function* parts(options: { signal: AbortSignal }) {
    const { groups } = await api.ledger.summary({ span, by, sort: sortAmong(by) }, options);
    yield message(ListPartSchema, { data: csvBytes(csvRows(groups, by)) });
  }
  return (
    <div class="row wrap">
      {line}
      <button type="button" class="btn" onClick={() => download(`read-rate-${days.first}-${days.last}`, "csv", parts)}>
        {w.download}
      </button>
    </div>
  );
}
