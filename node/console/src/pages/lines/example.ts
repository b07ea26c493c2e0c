import { LineSchema, ListLinesReplySchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";

const lines = Array.from({ length: 12 }, (_, id) =>
  message(LineSchema, {
    id: id + 1,
    spec: { name: `S07-${id}`, endpoint: "tcp://10.20.7.12:4001", labels: { station: "S07", community: "harbour" } },
    meters: 71,
    why: "it had the fewest lines",
  }),
);

/** Only its shape is seen. */
export const EXAMPLE = message(ListLinesReplySchema, { lines, counts: { total: lines.length } });
