// The calls of the cluster: await api.lines.get({ name: "S1" }). What they mean is said in protocol/proto.
import { createClient, type Interceptor } from "@connectrpc/connect";
import { createGrpcWebTransport } from "@connectrpc/connect-web";
import * as messages from "./generated/admin_pb";
import { Billing } from "./generated/billing_pb";
import { Delivery } from "./generated/delivery_pb";
import { Heat } from "./generated/heat_pb";
import { Homes } from "./generated/homes_pb";
import { Needs } from "./generated/needs_pb";
import { Profiles } from "./generated/profiles_pb";
import { Radio } from "./generated/radio_pb";
import { Settings } from "./generated/settings_pb";
import { toNumbers } from "./numbers";

const numbers: Interceptor = (next) => async (request) => {
  const answer = await next(request);
  if (!answer.stream) toNumbers(answer.message);
  else return { ...answer, message: each(answer.message) };
  return answer;
};

async function* each<T>(messages: AsyncIterable<T>): AsyncIterable<T> {
  for await (const message of messages) {
    toNumbers(message);
    yield message;
  }
}

const transport = createGrpcWebTransport({ baseUrl: location.origin, interceptors: [numbers] });

export const api = {
  access: createClient(messages.Access, transport),
  alarms: createClient(messages.Alarms, transport),
  audit: createClient(messages.Audit, transport),
  backups: createClient(messages.Backups, transport),
  billing: createClient(Billing, transport),
  cluster: createClient(messages.Cluster, transport),
  commands: createClient(messages.Commands, transport),
  database: createClient(messages.Database, transport),
  delivery: createClient(Delivery, transport),
  fleet: createClient(messages.Fleet, transport),
  heat: createClient(Heat, transport),
  homes: createClient(Homes, transport),
  ledger: createClient(messages.Ledger, transport),
  lines: createClient(messages.Lines, transport),
  lists: createClient(messages.Lists, transport),
  meters: createClient(messages.Meters, transport),
  needs: createClient(Needs, transport),
  outlets: createClient(messages.Outlets, transport),
  plant: createClient(messages.Plant, transport),
  profiles: createClient(Profiles, transport),
  radio: createClient(Radio, transport),
  readings: createClient(messages.Readings, transport),
  reports: createClient(messages.Reports, transport),
  settings: createClient(Settings, transport),
  workbooks: createClient(messages.Workbooks, transport),
};

/** The reason of a change, for the audit: api.cluster.drain({ node }, because(reason)) */
export function because(reason: string): { headers: HeadersInit } | undefined {
  if (!reason.trim()) return undefined;
  const bytes = new TextEncoder().encode(reason.trim());
  return { headers: { "hearth-reason-bin": btoa(String.fromCharCode(...bytes)).replace(/=+$/, "") } };
}
