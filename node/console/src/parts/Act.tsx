// A button that makes a call. Where the caller may not, it stays in its place and says why.
import type { DescMethod } from "@bufbuild/protobuf";
import type { ComponentChildren } from "preact";
import { whyNot } from "../api/rights";

interface Props {
  /** Such as Cluster.method.drain, from api/generated/admin_pb. */
  call: DescMethod;
  look?: "main" | "risk" | "bare";
  /** What has to be done first. */
  hindrance?: string;
  onClick: () => void;
  children: ComponentChildren;
}

export function Act({ call, look, hindrance, onClick, children }: Props) {
  const reason = whyNot(call) || hindrance;
  return (
    <button
      type="button"
      class={`btn ${look ?? ""}`}
      aria-disabled={reason ? "true" : undefined}
      title={reason}
      onClick={() => reason || onClick()}
    >
      {children}
    </button>
  );
}
