import { RowChangeSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import type { Plan } from "./plan";

const fields = [{ column: "address", before: "11110083700195", after: "11110083709977" }];

/** Only its shape is seen. */
export const EXAMPLE: Plan = {
  faults: [],
  created: 36,
  updated: 18,
  unchanged: 1_192,
  changes: Array.from({ length: 10 }, (_, row) => message(RowChangeSchema, { row: row + 2, name: "SG-11-2-301", fields })),
  columns: [],
  parts: [],
};
