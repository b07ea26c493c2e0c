import { MeterSchema, ReadingSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";

/** Only its name and its shape are seen. */
export const example = (name: string) =>
  message(MeterSchema, {
    id: 1,
    spec: { name, line: "S03-2", dialect: "cjt188", address: "11110083700680", profile: "cjt188-maker-1111" },
    schedule: "every 15m in season; daily 00:00",
    scheduleBy: "default",
    labels: { station: "S03", community: "garden", building: "14", unit: "1" },
  });

export const READINGS = [
  message(ReadingSchema, {
    slot: 1,
    bookedAt: 1,
    readAt: 1,
    values: ["energy", "power", "flow", "supply_temp", "return_temp"].map((quantity) => ({ quantity, value: 52_360 })),
  }),
];
