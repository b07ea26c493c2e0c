// Only their shapes are seen.
import { LineSchema } from "../../api/generated/admin_pb";
import { ListDeliveryTokensReplySchema, ListGatewaysReplySchema, ListHeardReplySchema, ListKeysReplySchema } from "../../api/generated/radio_pb";
import { message } from "../../api/numbers";

const some = <T>(length: number, one: (serial: string) => T): T[] => Array.from({ length }, (_, index) => one(String(71_000_000 + index)));

export const LINES = [message(LineSchema, { id: 1, spec: { name: "harbour", endpoint: "push://" }, listens: true, source: "harbour" })];

export const HEARD = message(ListHeardReplySchema, {
  senders: some(8, (serialNumber) => ({
    dialect: "mbus",
    address: `${serialNumber}2C2D0104`,
    serialNumber,
    manufacturer: "KAM",
    medium: "heat_outlet",
    meter: serialNumber,
    outcome: "decoded",
    gateways: [{ gateway: "roof of 12" }],
  })),
});

export const GATEWAYS = message(ListGatewaysReplySchema, { gateways: some(4, (name) => ({ line: "harbour", name, meters: 120 })) });

export const KEYS = message(ListKeysReplySchema, { scopes: some(8, (serialNumber) => ({ scope: { serialNumber }, keys: 1 })), total: 8 });

export const TOKENS = message(ListDeliveryTokensReplySchema, { tokens: some(2, (id) => ({ id, line: "harbour", name: "roof of 12" })) });
