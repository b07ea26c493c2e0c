import { CompareReplySchema } from "../../api/generated/heat_pb";
import { message } from "../../api/numbers";

const DAY = 86_400_000;
const steps = [1, 2].map((day) => ({ begin: day * DAY, end: (day + 1) * DAY }));
const series = { subject: { meter: "S01-B12-301" }, values: [{ value: 10 }, { value: 20 }], total: { value: 30 } };

/** Only its shape is seen. */
export const EXAMPLE = message(CompareReplySchema, { unit: "kWh", step: "day", steps, series: [series], isSum: true });
