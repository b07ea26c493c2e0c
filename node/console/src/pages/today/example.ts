// What the page looks like while the first status is on its way; only its shape is seen.
import { message } from "../../api/numbers";
import { LedgerGroupSchema, SilenceSchema, StatusReplySchema } from "../../api/generated/admin_pb";
import type { History } from "./history";

const cause = message(SilenceSchema, {
  code: "gateway-silent",
  parameters: { gateway: "10.20.7.12", reason: "connection-refused" },
  meters: 214,
  lines: 3,
  since: 1,
});

export const EXAMPLE = message(StatusReplySchema, {
  meters: 12_480,
  at: 1,
  reading: { allSilent: 339, allCauses: Array.from({ length: 5 }, () => cause) },
});

const readings = message(LedgerGroupSchema, { onTime: 386_880, late: 10, missed: 1_024 });

export const EXAMPLE_HISTORY: History = {
  begins: 0,
  columnMs: 3_600_000,
  columns: Array.from({ length: 24 }, () => 1),
  dayEarlier: Array.from({ length: 24 }, () => 1),
  today: readings,
  yesterday: readings,
};
