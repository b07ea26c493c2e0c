// Lines that listen: radio meters send to them, and nobody asks.
import { api } from "./client";
import type { Line } from "./generated/admin_pb";

export const RECEIVERS = ["im871a", "iu891a", "amber", "cul", "text"] as const;
export const LISTENING_SCHEMES = ["push", "mqtt", "mqtts", ...RECEIVERS] as const;

/** For an endpoint that somebody is typing. Of a saved line the cluster says it. */
export const willListen = (endpoint: string): boolean => LISTENING_SCHEMES.some((scheme) => endpoint.trim().startsWith(`${scheme}://`));

/** It has meters, keys and tokens. Other lines that listen only feed a source. */
export const isSource = (line: Line): boolean => line.listens && line.source === line.spec?.name;

/** Of a meter that people read, or of the line of such meters: nothing sends to it. */
export const isReadByHand = (labels?: Readonly<Record<string, string>>): boolean => labels?.read === "by-hand";

export const nameOf = (line: Line): string => line.spec?.name ?? "";

const AT_ONCE = 1_000;

async function linesWith(search: string, options: { signal: AbortSignal }): Promise<Line[]> {
  const found: Line[] = [];
  let pageToken = "";
  do {
    const reply = await api.lines.list({ search, limit: AT_ONCE, pageToken }, options);
    found.push(...reply.lines);
    pageToken = reply.nextPageToken;
  } while (pageToken);
  return found;
}

/** By name. They are searched for by their endpoints: a plant may have a line for each of its meters. */
export async function listeningLines(options: { signal: AbortSignal }): Promise<Line[]> {
  const found = await Promise.all(LISTENING_SCHEMES.map((scheme) => linesWith(`${scheme}://`, options)));
  const byId = new Map(found.flat().map((line) => [line.id, line]));
  return [...byId.values()].filter((line) => line.listens && !isReadByHand(line.spec?.labels)).sort((a, b) => nameOf(a).localeCompare(nameOf(b)));
}
