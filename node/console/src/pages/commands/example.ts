import { BatchSchema, CommandSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import type { Asked, Recent, Whole } from "./asked";

const METER = "SG-11-2-301";
const IDS = [1, 2, 3, 4, 5, 6];

const asked = (id: number, meters = 1): Asked => ({
  ...message(BatchSchema, { id, meters, action: "read-now", states: { answered: meters }, askedAt: 1, askedBy: "li" }),
  meter: METER,
  detail: "",
});

/** Only their shape is seen. */
export const EXAMPLE: Recent = { running: [], asked: IDS.map((id) => asked(id)), total: IDS.length, historyError: "" };

export const EXAMPLE_WHOLE: Whole = {
  asked: asked(1, IDS.length),
  commands: IDS.map((id) => message(CommandSchema, { id, meter: METER, state: "answered" })),
};
