// What somebody asked for: of one meter, or of many at once.
import { api } from "../../api/client";
import { type Batch, BatchSchema, type Command, type Submission } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { at } from "../../browser/places";
import { now } from "../../format/clock";
import { askedPage } from "../../parts/Pager";

type Options = { signal: AbortSignal };

const DAY_MS = 86_400_000;

export type Asked = Batch & Pick<Submission, "meter" | "detail">;

export const toAsked = (id: number): string => `${at.commands()}/${id}`;

const flat = ({ batch = message(BatchSchema, {}), meter, detail }: Submission): Asked => ({ ...batch, meter, detail });

/** Unix ms; 0 for all days. */
export const since = (days: number): number => (days ? now() - days * DAY_MS : 0);

export interface Recent {
  /** What awaits approval, and then the other open batches. */
  running: Asked[];
  /** A page of the others. */
  asked: Asked[];
  total: number;
  historyError: string;
}

export async function recent(days: number, state: string, options: Options): Promise<Recent> {
  const [{ running, submissions, total, historyError }, awaiting] = await Promise.all([
    api.commands.listSubmissions({ from: since(days), state, ...askedPage() }, options),
    api.commands.listSubmissions({ awaitingApproval: true }, options),
  ]);
  const others = running.filter(({ batch }) => awaiting.submissions.every((held) => held.batch?.id !== batch?.id));
  return { running: [...awaiting.submissions, ...others].map(flat), asked: submissions.map(flat), total, historyError };
}

export interface Whole {
  asked: Asked;
  /** A page of them; what needs a look comes first. */
  commands: Command[];
}

/** By the number of any of its commands. */
export async function whole(id: number, options: Options): Promise<Whole> {
  const command = await api.commands.get({ id }, options);
  const { batch } = command;
  const page = askedPage();
  const [{ submissions, historyError }, { commands }] = await Promise.all([
    api.commands.listSubmissions({ id: batch || id }, options),
    batch ? api.commands.list({ batch, ...page, sort: page.sort || "-result" }, options) : { commands: [command] },
  ]);
  if (!submissions[0]) throw new Error(historyError);
  return { asked: flat(submissions[0]), commands };
}
