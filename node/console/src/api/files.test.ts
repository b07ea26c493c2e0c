import { afterEach, expect, test, vi } from "vitest";
import { api } from "./client";
import { failure } from "./failure";
import { fileParts } from "./files";

afterEach(() => vi.restoreAllMocks());

async function failureOf(response: Response) {
  vi.spyOn(api.access, "whoAmI").mockResolvedValue({} as never);
  vi.spyOn(globalThis, "fetch").mockResolvedValue(response);
  const parts = fileParts("readings.csv", {}, { signal: new AbortController().signal });
  return parts[Symbol.asyncIterator]()
    .next()
    .then(() => undefined, failure);
}

test("a refused file fails with the cluster's code and parameters", async () => {
  const refusal = { error: "no such place", code: "of-a-place", parameters: { place: "楼 12" }, grpc_status: "invalid-argument" };
  expect(await failureOf(Response.json(refusal, { status: 400 }))).toMatchObject({
    kind: "refused",
    text: "no such place",
    coded: { code: "of-a-place", parameters: { place: "楼 12" } },
  });
});

test("a file that breaks off fails", async () => {
  const body = new ReadableStream({ pull: (stream) => stream.error(new TypeError("network error")) });
  expect((await failureOf(new Response(body)))?.text).toContain("stopped before the end");
});
