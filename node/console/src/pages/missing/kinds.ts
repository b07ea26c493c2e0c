// Causes in the order in which they hide each other, and what can be said and done about each.
import type { Silence } from "../../api/generated/admin_pb";
import { codeOf } from "../../codes/missed";
import { w } from "./words";

export const KINDS = ["nodes", "gateways", "lines", "buildings", "single", "decoding", "others"] as const;
export type Kind = (typeof KINDS)[number];

const KIND_OF: Readonly<Record<string, Kind>> = {
  "node-silent": "nodes",
  "lines-without-owner": "lines",
  "gateway-silent": "gateways",
  "line-silent": "lines",
  "building-silent": "buildings",
  "model-undecodable": "decoding",
};

/** Reasons of which the cluster keeps what was heard. */
const HEARD = ["wrong-meter", "undecodable", "no-main-register", "meter-error", "bad-checksum", "garbled", "collision"];
export const isHeard = (reason: string): boolean => HEARD.includes(codeOf(reason));

/** Reasons that only radio meters have: nobody can ask them again. */
const OF_RADIO = ["not-heard", "gateway-silent", "unreadable", "no-key", "wrong-key", "format-unknown", "clear-text", "replayed"] as const;
const radioReason = (reason = "") => OF_RADIO.find((known) => known === codeOf(reason));

export function kindOf({ code, parameters }: Silence): Kind {
  if (code === "meters-silent") return isHeard(parameters.reason ?? "") ? "decoding" : "single";
  return KIND_OF[code] ?? "others";
}

/**
 * The cause's name in the address. The subject of single meters names some of them, and changes with them: their reason
 * does not.
 */
export function keyOf({ code, parameters, subject }: Silence): string {
  return code === "meters-silent" ? `meters ${parameters.reason}` : subject;
}

/** The one in the address; other pages name it by its subject. */
export function asked(causes: readonly Silence[], name: string): Silence | undefined {
  return causes.find((cause) => cause.subject === name || keyOf(cause) === name);
}

/** What is known of it, in a sentence or two. */
export function explanation({ code, parameters }: Silence): string {
  const reason = parameters.reason ?? "";
  const ofRadio = radioReason(reason);
  if (ofRadio) return w[ofRadio];
  switch (kindOf({ code, parameters } as Silence)) {
    case "nodes":
      return w.nodeText;
    case "gateways":
      return w.gatewayText;
    case "lines":
      return code === "lines-without-owner" ? w.ownerText : reason === "no-answer" ? w.busText : w.lineText;
    case "buildings":
      return w.buildingText;
    case "single":
      return reason === "refused" ? w.refusedText : w.singleText;
    case "decoding":
      if (reason === "meter-error") return w.errorText;
      return reason === "wrong-meter" ? w.otherText : reason === "undecodable" || reason === "no-main-register" ? w.unknownText : w.brokenText;
    default:
      return w.restText;
  }
}

export const isOfRadio = ({ parameters }: Silence): boolean => radioReason(parameters.reason) !== undefined;

const SPOKEN_ON = ["no-answer", "answers-garbled", "line-down"];

/** Whether it makes sense to ask its meters now: the line has to be open. */
export function canRead(cause: Silence): boolean {
  if (isOfRadio(cause)) return false;
  const kind = kindOf(cause);
  if (kind === "lines") return cause.code === "line-silent" && SPOKEN_ON.includes(cause.parameters.reason ?? "");
  return kind === "buildings" || kind === "single" || kind === "decoding";
}
