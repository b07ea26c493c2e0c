import { expect, test } from "vitest";
import { type ExportedList, fileParts } from "./Export";

test("a long list is saved whole", async () => {
  const page: ExportedList["page"] = ({ limit, pageToken }) => {
    const first = Number(pageToken);
    const rows = Array.from({ length: limit }, (_, n) => [first + n]);
    return Promise.resolve({ rows, nextPageToken: first + limit < 60_000 ? String(first + limit) : "" });
  };
  let text = "";
  for await (const { data } of fileParts({ name: "", header: ["meter"], page }, new AbortController())) text += new TextDecoder().decode(data);
  const lines = text.trim().split("\r\n");
  expect([lines.length, lines[0], lines.at(-1)]).toEqual([60_001, "meter", "59999"]);
});
