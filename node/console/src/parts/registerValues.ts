// Saves the values of a register that a person has typed. One that may be a typing error is saved only once the person has confirmed it:
//     const save = (onlyIfPlausible: boolean) => (reason: string) => saveValues({ .., onlyIfPlausible }, reason);
//     <Ask onAct={save(true)} anyway={[despiteDoubts(save(false))]} .. />
import { api, because } from "../api/client";
import { Doubt } from "../api/failure";
import type { EditReadingsReply, EditReadingsRequest } from "../api/generated/billing_pb";
import { remarkText } from "../codes/bills";
import { capital } from "../codes/problems";
import { words } from "../language/words";
import type { Anyway } from "./Ask";

const w = words({
  unsaved: (doubts: string[]) => [
    `Nothing is saved yet. ${doubts.join(". ")}.`,
    `尚未保存。${doubts.join("。")}。`,
    `Noch ist nichts gespeichert. ${doubts.join(". ")}.`,
  ],
  consent: ["I have checked it, and it is right", "我已核对，填写无误", "Ich habe es geprüft, und es stimmt"],
  act: ["Save anyway", "仍然保存", "Trotzdem speichern"],
});

export type Entered = Partial<Omit<EditReadingsRequest, "$typeName">> & Pick<EditReadingsRequest, "onlyIfPlausible">;

/** Throws a `Doubt` if the cluster has not saved them. */
export async function saveValues(entered: Entered, reason: string): Promise<EditReadingsReply> {
  const reply = await api.billing.editReadings(entered, because(reason));
  if (!reply.edit) throw new Doubt(w.unsaved(reply.warnings.map((warning) => capital(remarkText(warning)))));
  return reply;
}

export const despiteDoubts = (onAct: Anyway["onAct"]): Anyway => ({ after: Doubt.CODE, consent: () => w.consent, act: w.act, onAct });
