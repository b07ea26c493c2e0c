// The two sides of a read rate, as in `hearth ledger`: slots that are open or waiting are in neither.
import type { LedgerGroup } from "../api/generated/admin_pb";

export const readSlots = (slots: LedgerGroup): number => slots.onTime + slots.late + slots.backfilled;
export const closedSlots = (slots: LedgerGroup): number => readSlots(slots) + slots.missed + slots.unaccounted;
