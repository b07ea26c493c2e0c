// The files of tables that the cluster reads.
export const TABLE_FILES = ".csv,.txt,.tsv,.xlsx,.xlsm,.xlsb,.xls,.ods";

export const ENCODINGS = ["utf-8", "utf-16le", "gb18030", "big5", "windows-1252", "windows-1250", "windows-1251"];

/** A byte more than a node reads: it then names its limit, and a larger file is never in memory. */
const UPLOAD_BYTES = (32 << 20) + 1;

/** It may have been moved or removed since it was chosen: then it is empty. */
export async function uploaded(file: File, most = UPLOAD_BYTES): Promise<Uint8Array> {
  const read = await file
    .slice(0, most)
    .arrayBuffer()
    .catch(() => undefined);
  return new Uint8Array(read ?? new ArrayBuffer(0));
}
