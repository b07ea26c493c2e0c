import { HomeSchema } from "../../../api/generated/homes_pb";
import { message } from "../../../api/numbers";

/** Only its shape is seen. */
export const EXAMPLE = message(HomeSchema, {
  state: "idle",
  verdicts: [{ text: "The home is heated: it drew 2.92 kW on 21 Dec 2026 08:15." }],
  household: {},
  tenancy: { name: "Ada Example", account: "A-1001", area: "86" },
  now: { powerKw: { value: 2.92 }, supplyCelsius: { value: 71.1 }, returnCelsius: { value: 42.3 } },
});
