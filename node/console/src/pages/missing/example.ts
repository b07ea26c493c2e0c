import { SilenceSchema, SilentMeterSchema, StatusReplySchema, UnreadSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";

/** Only their shape is seen. */
const causes = Array.from({ length: 5 }, (_, line) =>
  message(SilenceSchema, {
    code: "line-silent",
    subject: `line S07-${line}`,
    parameters: { line: `S07-${line}`, reason: "connection-refused" },
    meters: 71,
  }),
);

export const EXAMPLE = message(StatusReplySchema, { meters: 12_480, reading: { allSilent: 339, allCauses: causes } });

export const EXAMPLE_METERS = {
  total: 12,
  meters: Array.from({ length: 12 }, (_, meter) =>
    message(SilentMeterSchema, {
      meter: `HE-1-1-${meter + 101}`,
      labels: { community: "Harbour East", building: "1" },
      reason: "line-down",
      since: 1,
    }),
  ),
};

export const EXAMPLE_UNREAD = Array.from({ length: 12 }, (_, meter) =>
  message(UnreadSchema, { meter: `HE-1-1-${meter + 101}`, line: "S07-1", reason: "no-answer", slots: 12, first: 1, last: 1 }),
);
