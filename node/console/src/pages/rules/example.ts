import { ListAlarmRulesReplySchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";

const rule = { selector: "station=S07", quantity: "supply_temp", below: "50", clearsAt: "55", unit: "°C", durationMs: 1_800_000, setBy: "admin", setAt: 1 };

/** Only its shape is seen. */
export const EXAMPLE = message(ListAlarmRulesReplySchema, { rules: ["cold-supply", "hot-return"].map((name) => ({ ...rule, name })) });
