// A button that makes a call. Where the caller may not, it stays in its place and says why.
import type { DescMethod } from "@bufbuild/protobuf";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { whyNot } from "../api/rights";
import { noted } from "../api/session";

interface Props {
  /** Such as Cluster.method.drain, from api/generated/admin_pb. */
  call: DescMethod;
  look?: "main" | "risk" | "bare";
  /** What has to be done first. */
  hindrance?: string;
  /** If it returns a promise that fails, the failure is shown beside the button. */
  onClick: () => unknown;
  children: ComponentChildren;
}

export function Act({ call, look, hindrance, onClick, children }: Props) {
  const reason = whyNot(call) || hindrance;
  const [failure, setFailure] = useState("");
  const press = () => {
    setFailure("");
    Promise.resolve(onClick()).catch((error: unknown) => setFailure(noted(error).text));
  };
  return (
    <>
      <button type="button" class={`btn ${look ?? ""}`} aria-disabled={reason ? "true" : undefined} title={reason} onClick={() => reason || press()}>
        {children}
      </button>
      {failure && (
        <span class="small bad act-failure" role="alert">
          {failure}
        </span>
      )}
    </>
  );
}
