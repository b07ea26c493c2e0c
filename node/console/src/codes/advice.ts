// What to try where a scan finds no meter or a meter is not read. The cluster chooses it.
import type { Advice } from "../api/generated/admin_pb";
import { ADVICES } from "./generated/catalogue";
import { capital } from "./problems";
import { say } from "./say";

export const adviceText = (advice: Advice): string => capital(say(ADVICES, advice) ?? advice.text);
