// What can be imported: meters and lines, with the columns of their files. They are those of `hearth meter import`.
import type { MessageInitShape } from "@bufbuild/protobuf";
import { api, because } from "../../api/client";
import { type ImportOptionsSchema, type ImportReply, Lines, type ListRow, Meters } from "../../api/generated/admin_pb";

export type What = "meters" | "lines";
type Options = MessageInitShape<typeof ImportOptionsSchema>;

export interface Kind {
  columns: readonly string[];
  /** What a new one needs. */
  needed: readonly string[];
  call: typeof Meters.method.import | typeof Lines.method.import;
  import(rows: readonly ListRow[], options: Options, reason?: string): Promise<ImportReply>;
}

export const PLACES = ["region", "station", "community", "building", "unit", "household"];
const LABELS = [...PLACES, "labels"];

const meters: Kind = {
  columns: ["name", "line", "dialect", "address", "profile", "interval_s", "offset_s", "disabled", "schedule", "identity", ...LABELS],
  needed: ["name", "line", "dialect", "address"],
  call: Meters.method.import,
  import: (rows, options, reason = "") => api.meters.import({ meters: rows.map((row) => row.meter ?? {}), options }, because(reason)),
};

const lines: Kind = {
  columns: ["name", "endpoint", "baud", "parity", "extra_answer_ms", "repeats", "requires", "schedule", ...LABELS, "stop_bits"],
  needed: ["name", "endpoint"],
  call: Lines.method.import,
  import: (rows, options, reason = "") => api.lines.import({ lines: rows.map((row) => row.line ?? {}), options }, because(reason)),
};

export const KINDS: Record<What, Kind> = { meters, lines };
