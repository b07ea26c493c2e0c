// Gives a place another name, or puts it into another place. The cluster first says what follows it.
import { useState } from "preact/hooks";
import { api, because } from "../api/client";
import type { RenamePlaceReply } from "../api/generated/billing_pb";
import { term } from "../codes/terms";
import { counted, number } from "../format/number";
import { words } from "../language/words";
import { Ask, STAY } from "./Ask";
import { Input, useForm } from "./Field";
import { LEVELS, levelName, placesAround, placeText } from "./placeNames";

type Labels = Readonly<Record<string, string>>;

export const renameWords = words({
  open: ["Rename…", "重命名…", "Umbenennen…"],
  title: (place: string) => [`Rename ${place}`, `重命名 ${place}`, `${place} umbenennen`],
  about: [
    "Its meters, households, costs, tariffs, rules and history follow. Issued statements stay as they are, and drafts have to be calculated again.",
    "其热表、住户、费用、价格、规则和历史将一并更名。已出的账单保持不变，草稿需要重新计算。",
    "Zähler, Nutzeinheiten, Kosten, Tarife, Regeln und der Verlauf folgen. Ausgestellte Abrechnungen bleiben, wie sie sind; Entwürfe sind neu zu berechnen.",
  ],
  above: ["Put it into another place", "移入其他上级位置", "Einem anderen Ort zuordnen"],
  check: ["Preview", "预览", "Vorschau"],
  act: ["Rename", "重命名", "Umbenennen"],
  cancel: ["Cancel", "取消", "Abbrechen"],
  effect: (meters: number, households: number, place: string) => [
    `${counted(meters, "meter")} and ${counted(households, "household")} would be at ${place}.`,
    `${number(meters)} 块热表和 ${number(households)} 个住户将位于 ${place}。`,
    `${counted(meters, "Zähler", "Zähler")} und ${counted(households, "Nutzeinheit", "Nutzeinheiten")} lägen dann in ${place}.`,
  ],
  follow: (names: string) => [`These follow it: ${names}.`, `以下设置将随之更新：${names}。`, `Diese folgen: ${names}.`],
});
const w = renameWords;

interface Props {
  place: Labels;
  onRenamed: (place: Labels) => void;
  onClose: () => void;
}

export function RenamePlace({ place, onRenamed, onClose }: Props) {
  const own = placesAround(place).at(-1)?.label ?? "";
  const above = LEVELS.slice(0, (LEVELS as readonly string[]).indexOf(own));
  const [form, field] = useForm<Record<string, string>>(Object.fromEntries([...above, own].map((level) => [level, place[level] ?? ""])));
  const [tried, setTried] = useState<{ form: Labels; reply: RenamePlaceReply }>();
  const plan = tried?.form === form ? tried.reply : undefined;
  const act = async (reason: string) => {
    const reply = await api.billing.renamePlace({ place, labels: form, dryRun: !plan }, because(reason));
    if (plan) return onRenamed(reply.place);
    setTried({ form, reply });
    return STAY;
  };
  const following = plan?.selectors.map(({ kind, name }) => `${term(kind)} ${name}`) ?? [];
  return (
    <Ask title={w.title(placeText(place))} sub={w.about} leave={w.cancel} act={plan ? w.act : w.check} onAct={act} onClose={onClose}>
      <Input label={levelName(own)} class="ask" required {...field(own)} />
      {above.length > 0 && (
        <details class="ask">
          <summary>{w.above}</summary>
          <div class="fields ask">
            {above.map((level) => (
              <Input key={level} label={levelName(level)} {...field(level)} />
            ))}
          </div>
        </details>
      )}
      {plan && (
        <p class="note fill ask said" role="status">
          {w.effect(plan.meters, plan.households, placeText(plan.place))} {following.length > 0 && w.follow([...new Set(following)].join(", "))}
        </p>
      )}
    </Ask>
  );
}
