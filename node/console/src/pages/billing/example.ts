import { ListMetersReplySchema } from "../../api/generated/admin_pb";
import {
  ExplanationSchema,
  ListBalancesReplySchema,
  ListCostsReplySchema,
  ListEditsReplySchema,
  ListHouseholdsReplySchema,
  ListRunRowsReplySchema,
  ListRunsReplySchema,
  ListStatementsReplySchema,
  ListTariffsReplySchema,
} from "../../api/generated/billing_pb";
import { message } from "../../api/numbers";

const some = <T>(make: (index: number) => T): T[] => Array.from({ length: 5 }, (_, index) => make(index + 1));

const days = { from: "2026-11-01", to: "2026-12-01" };
const home = { path: "Elm / 3 / 1 / 401", account: "A-100401", ...days };
const row = (meterId: number) => ({
  row: { meterId, meter: "line-001-m001", counter: "energy", unit: "kWh", usedInUnit: "812.5", status: "measured", ...home },
});
const totals = { rows: 1_200, statements: 1_200, heatKwh: "975000", amounts: { EUR: "156000.00" } };

export const RUNS = message(ListRunsReplySchema, { runs: some((id) => ({ id, state: "issued", totals, ...days })) });
export const RUN = RUNS.runs[0]!;
export const ROWS = message(ListRunRowsReplySchema, { rows: some(row), total: 5 });
export const STATEMENTS = message(ListStatementsReplySchema, {
  statements: some((key) => ({ key: `${key}`, heatKwh: "812.5", amount: "130.00", currency: "EUR", status: "measured", ...home })),
  earlier: days,
  total: 5,
});
export const BALANCES = message(ListBalancesReplySchema, {
  balances: some((building) => ({ path: `Elm / ${building}`, counter: "energy", meteredKwh: "21500", billedKwh: "19500", lossesKwh: "2000" })),
  total: 5,
});
export const EXPLANATION = message(ExplanationSchema, { meters: [{ meter: "line-001-m001", counter: "energy", unit: "kWh", rows: [row(1)] }] });
export const HOUSEHOLDS = message(ListHouseholdsReplySchema, {
  households: some((flat) => ({ path: `Elm / 3 / 1 / 40${flat}`, tenancies: [{ account: "A-100401", area: "85" }] })),
  total: 5,
});
export const TARIFFS = message(ListTariffsReplySchema, { tariffs: [{ name: "Standard", from: days.from, currency: "EUR", heatPrice: "0.16", unit: "kWh" }] });
export const COSTS = message(ListCostsReplySchema, {
  costs: some((building) => ({ path: `Elm / ${building}`, name: "Maintenance", ...days, part: "joint", amount: "600.00", currency: "EUR" })),
  total: 5,
});
export const EDITS = message(ListEditsReplySchema, {
  edits: some((id) => ({ id, what: { text: "enter reading of meter line-001-m001" }, author: "clerk", reason: "read on site", enteredAt: 1 })),
});
export const DEVICES = message(ListMetersReplySchema, { meters: some((id) => ({ id, spec: { name: "line-001-m001" }, labels: { household: "401" } })) });
