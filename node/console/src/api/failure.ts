// What went wrong with a call, as far as people have to tell it apart.
import { Code, ConnectError, decodeBinaryHeader } from "@connectrpc/connect";
import { withPages } from "../codes/commandLine";
import { errorText } from "../codes/rows";
import type { Coded } from "../codes/table";
import { words } from "../language/words";

export type FailureKind = "away" | "no-leader" | "login" | "right" | "not-found" | "refused" | "older" | "database";

export interface Failure {
  kind: FailureKind;
  /** What the cluster says; in English where the sentence has no code. */
  text: string;
  /** The name of the gRPC status, for people who look for it in logs. */
  code: string;
  /** The code and the parameters of the cluster's sentence; its code is empty where it has none. */
  coded: Coded;
}

const KINDS: Partial<Record<Code, FailureKind>> = {
  [Code.Unauthenticated]: "login",
  [Code.PermissionDenied]: "right",
  [Code.NotFound]: "not-found",
  [Code.InvalidArgument]: "refused",
  [Code.FailedPrecondition]: "refused",
  [Code.AlreadyExists]: "refused",
  [Code.ResourceExhausted]: "refused",
  [Code.Unimplemented]: "older",
};

const w = words({
  away: ["This node is not responding", "该节点没有响应", "Dieser Knoten antwortet nicht"],
  "no-leader": ["The cluster is unavailable", "集群暂时无法响应", "Der Cluster ist nicht erreichbar"],
  login: ["Your session has expired", "登录已失效", "Ihre Sitzung ist abgelaufen"],
  right: ["Permission denied", "没有权限", "Keine Berechtigung"],
  "not-found": ["Not found", "未找到", "Nicht gefunden"],
  older: ["This node's version does not support this yet", "该节点版本较旧，尚不支持此功能", "Die Version dieses Knotens kann das noch nicht"],
  database: ["The database is unavailable", "此内容需要数据库", "Die Datenbank ist nicht erreichbar"],
  refused: ["Request refused", "请求未被接受", "Anfrage abgelehnt"],
});

/** The parameters of the error's sentence, as the cluster sends them beside it. */
function parametersOf(metadata: Headers): Record<string, string> {
  const sent = metadata.get("hearth-parameters-bin");
  return sent ? (JSON.parse(new TextDecoder().decode(decodeBinaryHeader(sent))) as Record<string, string>) : {};
}

/** Thrown where the cluster has saved nothing, since a value may be a typing error. Its message says why. */
export class Doubt extends Error {
  /** The code of its failure. */
  static readonly CODE = "doubt";
}

export function failure(error: unknown): Failure {
  if (error instanceof Doubt) return { kind: "refused", text: error.message, code: "", coded: { code: Doubt.CODE, parameters: {} } };
  const { code, rawMessage, metadata } = ConnectError.from(error);
  // The browser itself says "Failed to fetch" and the like where nobody answers.
  const isUnanswered = code === Code.Unknown || code === Code.Aborted || code === Code.Canceled;
  // The status is the same as without a leader.
  const coded = { code: metadata.get("hearth-code") ?? "", parameters: parametersOf(metadata) };
  const isDatabase = coded.code === "database-failed";
  const kind = isDatabase ? "database" : (KINDS[code] ?? (isUnanswered ? "away" : "no-leader"));
  const text = withPages(errorText(coded) ?? rawMessage);
  return { kind, text, code: Code[code].toLowerCase(), coded };
}

/** Whether a save was refused because somebody else has changed or added its object. */
export const isOutdated = ({ coded }: Failure): boolean => ["changed-meanwhile", "exists-already"].includes(coded.code);

/** One short sentence in the language of the page. */
export const failureTitle = (failure: Failure): string => w[failure.kind];
