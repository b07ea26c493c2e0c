// Tables as CSV files, which every spreadsheet opens: saveCsv("silent.csv", [["meter", "line"], ["S1-101", "S1"]])
export type Rows = readonly (readonly (string | number)[])[];

const FORMULA = /^[\t\r]|^'*\s*[=+\-@＝＋－＠]/;
const NUMBER = /^-$|^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?$/;

/** Text that a spreadsheet would run as a formula gets an apostrophe, as in the files of the command line. */
const escaped = (text: string): string => (FORMULA.test(text) && !NUMBER.test(text) ? `'${text}` : text);

function quoted(cell: string | number): string {
  const text = escaped(String(cell));
  return /["\r\n,;\t]|^\s|\s$/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export function csvText(rows: Rows): string {
  return rows.map((row) => `${row.map(quoted).join(",")}\r\n`).join("");
}

/** It tells spreadsheets that a file is UTF-8. */
const BYTE_ORDER_MARK = "\uFEFF";

export const csvBytes = (rows: Rows) => new TextEncoder().encode(BYTE_ORDER_MARK + csvText(rows));

/** The browser needs the file until it has written it. */
const KEPT_MS = 60_000;

/** A file exactly as it is. */
export function saveFile(name: string, parts: BlobPart[], type = "text/csv;charset=utf-8"): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(parts, { type }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), KEPT_MS);
}

/** Gives the user a file. */
export function saveCsv(name: string, rows: Rows): void {
  saveFile(name, [csvBytes(rows)]);
}
