// Why a line is down or a meter silent, said of the thing: "Gateway 10.20.7.12 refuses connections".
import { REASONS } from "./generated/catalogue";
import { say } from "./say";

/** The code itself where a newer cluster has another one. */
export const reason = (code: string): string => say(REASONS, { code, parameters: {} }) ?? code;
