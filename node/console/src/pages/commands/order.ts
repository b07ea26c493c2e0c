// What is to be asked of many meters. All of it but the meters of a file stands in the address.
import { api, because } from "../../api/client";
import type { Meter, SubmitBatchReply } from "../../api/generated/admin_pb";
import { asked } from "../../browser/address";

type Options = { signal: AbortSignal };

export const ACTIONS = ["read-now", "valve-close", "valve-open", "valve-percent", "set-clock", "application-reset"] as const;
export type ActionName = (typeof ACTIONS)[number];

const MINUTE = 60_000;
/** Meters that the preview names. */
const SHOWN = 20;
const SILENT_LOOKED_AT = 500;

export interface Order {
  selector: string;
  /** From a file, in place of a selector. */
  meters?: string[];
  name: ActionName;
  /** With its value: valve-percent=40 */
  action: string;
  perMinute: number;
  deadlineMs: number;
}

export function orderInAddress(): Order {
  const [name = "", percent = "50"] = asked("do", "read-now").split("=");
  const known = ACTIONS.find((action) => action === name) ?? "read-now";
  const minutes = Number(asked("until", "0")) || 0;
  return {
    selector: asked("for", "").trim(),
    name: known,
    action: known === "valve-percent" ? `${known}=${percent}` : known,
    perMinute: Math.max(0, Math.floor(Number(asked("pace", "0")) || 0)),
    deadlineMs: minutes * MINUTE,
  };
}

/** Whether somebody may be without heat after it. */
export const isRisky = ({ action }: Order): boolean =>
  action === "valve-close" || (action.startsWith("valve-percent=") && action !== "valve-percent=100");

const request = ({ selector, meters, action, perMinute, deadlineMs }: Order) => ({ selector, meters, action, perMinute, deadlineMs });

export interface Preview {
  reply: SubmitBatchReply;
  /** Of the selected meters; undefined: the cluster does not say. */
  silent?: number;
}

export async function preview(order: Order, options: Options): Promise<Preview> {
  const [reply, silent] = await Promise.all([
    api.commands.submitBatch({ ...request(order), dryRun: true }, options),
    order.meters ? undefined : silentOf(order.selector, 1, options),
  ]);
  return { reply, silent: silent?.total };
}

export async function submit(order: Order, plan: string, key: string, reason: string): Promise<number> {
  const { batch } = await api.commands.submitBatch({ ...request(order), plan, key }, because(reason));
  return batch?.id ?? 0;
}

const silentOf = (selector: string, limit: number, options: Options) =>
  api.meters.listSilent({ selector, limit }, options).catch(() => undefined);

export interface Inside {
  /** The first ones, and which of them are silent. */
  meters: Meter[];
  silent: ReadonlySet<string>;
  hasMore: boolean;
}

export async function inside(selector: string, options: Options): Promise<Inside> {
  const [{ meters, nextPageToken }, silent] = await Promise.all([
    api.meters.list({ selector, limit: SHOWN }, options),
    silentOf(selector, SILENT_LOOKED_AT, options),
  ]);
  return { meters, silent: new Set(silent?.meters.map(({ meter }) => meter)), hasMore: Boolean(nextPageToken) };
}
