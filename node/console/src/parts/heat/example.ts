import { GetHeatReplySchema, ListFindingsReplySchema } from "../../api/generated/heat_pb";
import { message } from "../../api/numbers";

// Only their shape is seen.
const figures = { energy: 412, powerKw: 572, volumeM3: 12_400, supplyCelsius: 62, returnCelsius: 35, coolingKelvin: 27, kwhPerM2: 14, days: 30 };
const days = Array.from({ length: 30 }, (_, index) => ({ day: `2026-11-${String(index + 1).padStart(2, "0")}`, figures, outdoorCelsius: 2 }));
const analysis = { lastDay: "2026-11-30" };

export const HEAT = message(GetHeatReplySchema, { unit: "MWh", from: "2026-11-01", to: "2026-12-01", total: { figures, previous: figures }, days, analysis });

export const FINDINGS = message(ListFindingsReplySchema, {
  total: 6,
  analysis,
  findings: Array.from({ length: 6 }, (_, id) => ({
    id,
    kind: "poor-cooling",
    state: "open",
    what: "meter S03-14-main has a ΔT of 12.5 K, against a target of 30.0 K",
    check: "look for an open bypass, or a valve that does not close",
    meter: "S03-14-main",
    labels: { station: "S03", building: "14" },
    since: "2026-11-12",
    cost: 120,
    unit: "kWh",
  })),
});
