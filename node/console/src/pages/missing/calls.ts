// What this page asks the cluster for.
import { api, because } from "../../api/client";
import {
  type Reading,
  type Silence,
  type SilentMeter,
  type SubmitBatchReply,
  type TelegramPart,
  TelegramPartSchema,
} from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { now } from "../../format/clock";

type Options = { signal: AbortSignal };

const PAGE = 500;
/** Older answers are not looked for. */
const HEARD_WITHIN_MS = 7 * 86_400_000;
/** The cluster takes no longer list of meters. */
export const LISTED_MAX = 10_000;

export interface Silent {
  meters: SilentMeter[];
  total: number;
}

/** The silent meters of a cause, or of all; at most so many. */
export async function silentMeters(cause: Silence | undefined, most: number, options?: Options, sort = ""): Promise<Silent> {
  const found: Silent = { meters: [], total: 0 };
  const about = { code: cause?.code ?? "", subject: cause?.subject ?? "", sort };
  let pageToken = "";
  do {
    const limit = Math.min(PAGE, most - found.meters.length);
    const page = await api.meters.listSilent({ ...about, limit, pageToken }, options);
    found.meters.push(...page.meters);
    found.total = page.total;
    pageToken = page.nextPageToken;
  } while (pageToken && found.meters.length < most);
  return found;
}

export interface Heard {
  reading: Reading;
  parts: TelegramPart[];
  fault: string;
}

/** What came in place of the last reading, and what its bytes mean; undefined: nothing was kept. */
export async function heard(meter: string, options: Options): Promise<Heard | undefined> {
  const from = now() - HEARD_WITHIN_MS;
  const { readings } = await api.readings.list({ meter, from, flagged: true, limit: 20 }, options);
  const reading = readings.find(({ missed, raw }) => missed && raw.length > 0);
  if (!reading) return undefined;
  const { spec } = await api.meters.get({ name: meter }, options);
  const asked = { telegram: reading.raw, dialect: spec?.dialect, profile: spec?.profile };
  const explained = await api.readings.explain(asked, options).catch((error: unknown) => {
    if (options.signal.aborted) throw error;
    // The bytes alone help, too.
    return { parts: [message(TelegramPartSchema, { length: reading.raw.length })], fault: "" };
  });
  return { reading, parts: explained.parts, fault: explained.fault };
}

const READ = "read-now";

export interface ToRead {
  names: string[];
  /** What reading them would mean; undefined: none of them is silent any more. */
  reply?: SubmitBatchReply;
}

/** The silent meters of a cause, and what it means to ask them once more. */
export async function previewAgain(cause: Silence, options: Options): Promise<ToRead> {
  const names = (await silentMeters(cause, LISTED_MAX, options)).meters.map(({ meter }) => meter);
  if (names.length === 0) return { names };
  return { names, reply: await api.commands.submitBatch({ meters: names, action: READ, dryRun: true }, options) };
}

/** Asks exactly these meters; how many. */
export async function readAgain({ names, reply }: ToRead, key: string, reason: string): Promise<number> {
  const asked = { meters: names, action: READ, plan: reply?.plan ?? "", key };
  return (await api.commands.submitBatch(asked, because(reason))).batch?.meters ?? 0;
}
