// Files that the cluster offers for a plain GET (docs/guide/connect.md).
import { Code, ConnectError, encodeBinaryHeader } from "@connectrpc/connect";
import { words } from "../language/words";
import { api } from "./client";

const w = words({
  cut: ["The node stopped before the end. Try again.", "节点在完成前停止，请重试。", "Der Knoten hat vorzeitig abgebrochen. Versuchen Sie es erneut."],
});

interface Refusal {
  error: string;
  code: string;
  parameters: Record<string, string>;
  grpc_status: string;
}

/** Returns the error of a refused request in the form that every other call gives it. */
async function errorOf(response: Response): Promise<ConnectError> {
  const refusal = (await response.json().catch(() => undefined)) as Refusal | undefined;
  if (!refusal) return new ConnectError(`HTTP ${response.status}`, Code.Unknown);
  const status = refusal.grpc_status.replaceAll(/(?:^|-)(.)/g, (_, letter: string) => letter.toUpperCase());
  const metadata = { "hearth-code": refusal.code, "hearth-parameters-bin": encodeBinaryHeader(JSON.stringify(refusal.parameters)) };
  return new ConnectError(refusal.error, Code[status as keyof typeof Code], metadata);
}

/** Yields the parts of the file `name`, and throws unless all of them have come. */
export async function* fileParts(name: string, query: Record<string, string>, options: { signal: AbortSignal }): AsyncIterable<{ data: Uint8Array }> {
  // An expired login has to fail here: the refusal of a GET makes the browser ask for a password of its own.
  await api.access.whoAmI({}, options);
  const response = await fetch(`/api/v1/${name}?${new URLSearchParams(query)}`, options);
  if (!response.ok || !response.body) throw await errorOf(response);
  const reader = response.body.getReader();
  try {
    for (let part = await reader.read(); !part.done; part = await reader.read()) yield { data: part.value };
  } catch {
    throw new ConnectError(w.cut, Code.Aborted);
  }
}
