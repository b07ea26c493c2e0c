// What the pages of mail show, greyed, until the cluster has answered.
import { ListAdvancesReplySchema } from "../../../api/generated/billing_pb";
import {
  AccountHistorySchema,
  ListAccountsReplySchema,
  ListIssuersReplySchema,
  ListMessagesReplySchema,
  OutboxSchema,
} from "../../../api/generated/delivery_pb";
import { message } from "../../../api/numbers";

const homes = [1, 2, 3].map((flat) => ({ key: `${flat}`, account: `A-100${flat}`, path: `Elm / 3 / 40${flat}`, email: "ada@example.com" }));

export const OUTBOX = message(OutboxSchema, { mailings: [{ mailing: "1", from: "2026-11-01", to: "2026-12-01" }] });
export const MESSAGES = message(ListMessagesReplySchema, { messages: homes.map((home) => ({ ...home, state: "sent" })), total: 3 });
export const ACCOUNTS = message(ListAccountsReplySchema, { accounts: homes.map(({ account, path, email }) => ({ account, homes: [path], email })), total: 3 });
export const ADVANCES = message(ListAdvancesReplySchema, {
  advances: homes.map(({ account, path }) => ({ account, path, day: "2026-11-01", amount: "150.00", currency: "EUR" })),
  total: 3,
});
export const HISTORY = message(AccountHistorySchema, {
  account: { account: "A-1001", name: "Ada Lovelace", email: "ada@example.com" },
  statements: homes.map(({ key }) => ({
    run: { id: 1, state: "issued" },
    statement: { key, from: "2026-11-01", to: "2026-12-01", total: "130.00", balance: "130.00" },
  })),
});
export const ISSUERS = message(ListIssuersReplySchema, { issuers: [{ name: "Elm Heat", address: "1 Mill Lane" }] });
