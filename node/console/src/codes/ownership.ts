// Why a line is with its node.
import type { Line } from "../api/generated/admin_pb";
import { OWNERSHIPS } from "./generated/catalogue";
import { capital } from "./problems";
import { say } from "./say";

export const ownershipText = ({ why, whyCode, whyParameters }: Pick<Line, "why" | "whyCode" | "whyParameters">): string =>
  say(OWNERSHIPS, { code: whyCode, parameters: whyParameters }) ?? capital(why);
