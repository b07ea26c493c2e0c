// A button that saves a whole list as CSV, however many pages it has.
import { ListPartSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { csvBytes, csvText, type Rows } from "../../parts/csvFile";
import { useDownload } from "../../parts/useDownload";
import { w } from "./words";

export interface ExportedList {
  name: string;
  header: string[];
  page: (request: { limit: number; pageToken: string }, options: { signal: AbortSignal }) => Promise<{ rows: Rows; nextPageToken: string }>;
}

const PAGE = 1_000;

export async function* fileParts({ header, page }: ExportedList, options: { signal: AbortSignal }) {
  yield message(ListPartSchema, { data: csvBytes([header]) });
  let pageToken = "";
  do {
    const { rows, nextPageToken } = await page({ limit: PAGE, pageToken }, options);
    yield message(ListPartSchema, { data: new TextEncoder().encode(csvText(rows)) });
    pageToken = nextPageToken;
  } while (pageToken);
}

export function Export({ list }: { list: ExportedList }) {
  const { download, line } = useDownload();
  return (
    <>
      {line}
      <button class="btn" onClick={() => download(list.name, "csv", (options) => fileParts(list, options))}>
        {w.export}
      </button>
    </>
  );
}
