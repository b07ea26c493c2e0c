// Why a machine of the cloud does not go on, and what to do.
import type { Machine } from "../../../api/generated/admin_pb";
import { FAULTS } from "../../../codes/generated/catalogue";
import { remedy, say } from "../../../codes/say";
import { type Translated, said } from "../../../language/words";

const RETRIED: Translated<string> = ["Retrying; retire the machine to give up", "会自动重试；如不再需要，可将其下线", "Wird wiederholt; zum Aufgeben die Maschine stilllegen"];
/** Of a machine that is given up already. */
const RETRIED_ALONE: Translated<string> = ["Retrying", "会自动重试", "Wird wiederholt"];

/** What is wrong, in a few words. A newer cluster may have other codes: they stand for themselves. */
export const faultName = (code: string): string => say(FAULTS, { code, parameters: {} }) ?? code;

export function faultText({ fault, retiringSince }: Machine): [what: string, step: string] {
  return [faultName(fault), remedy(FAULTS, { code: fault, parameters: {} }) ?? said(retiringSince ? RETRIED_ALONE : RETRIED)];
}
