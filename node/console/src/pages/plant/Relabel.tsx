// Sets or removes one label of many meters: an import after a dry run.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { type ImportReply, Meters } from "../../api/generated/admin_pb";
import { rowText } from "../../codes/rows";
import { counted, number } from "../../format/number";
import { words } from "../../language/words";
import { Act } from "../../parts/Act";
import { Ask, STAY } from "../../parts/Ask";
import { Input, Select, useForm } from "../../parts/Field";
import { sound } from "../../parts/importOne";
import { PlacePicker } from "../../parts/PlacePicker";
import { LEVELS, levelName } from "../../parts/placeNames";
import { ValueInput } from "../../parts/ValueInput";

const PAGE = 1_000;
const MOST = 20_000;

const w = words({
  open: ["Change labels…", "批量修改标签…", "Labels ändern…"],
  title: ["Change a label of many meters", "批量修改热表的标签", "Ein Label vieler Zähler ändern"],
  meters: ["Meters", "热表", "Zähler"],
  label: ["Label", "标签", "Label"],
  room: ["Target room temperature, °C", "目标室温，°C", "Soll-Raumtemperatur, °C"],
  cooling: ["Target ΔT, K", "目标供回水温差，K", "Soll-Spreizung, K"],
  calibration: ["Calibration valid until", "检定有效期至", "Geeicht bis"],
  other: ["Another label", "其他标签", "Anderes Label"],
  name: ["Its name", "标签名", "Sein Name"],
  value: ["Value", "值", "Wert"],
  empty: ["Empty removes the label.", "留空则删除该标签。", "Leer entfernt das Label."],
  check: ["Preview", "预览", "Vorschau"],
  apply: (n: number) => [`Change ${counted(n, "meter")}`, `修改 ${number(n)} 块热表`, `${number(n)} Zähler ändern`],
  effect: (n: number, of: number) => [
    `${number(n)} of ${counted(of, "meter")} would change.`,
    `${number(of)} 块热表中将修改 ${number(n)} 块。`,
    `Änderung bei ${number(n)} von ${counted(of, "Zähler", "Zählern")}.`,
  ],
  none: ["No meter is selected.", "没有选中任何热表。", "Kein Zähler ist ausgewählt."],
  tooMany: (n: number) => [
    `These are more than ${number(n)} meters. Choose a smaller place, or import a list.`,
    `热表超过 ${number(n)} 块，请缩小范围或导入清单。`,
    `Das sind mehr als ${number(n)} Zähler. Wählen Sie einen kleineren Ort, oder importieren Sie eine Liste.`,
  ],
  cancel: ["Cancel", "取消", "Abbrechen"],
});

const KINDS: Readonly<Record<string, "decimal" | "day">> = { target_room_temp: "decimal", target_cooling: "decimal", calibration_due: "day" };

async function namesOf(selector: string): Promise<string[]> {
  const names: string[] = [];
  let pageToken = "";
  do {
    const page = await api.meters.list({ selector, limit: PAGE, pageToken });
    names.push(...page.meters.map(({ spec }) => spec?.name ?? ""));
    if (names.length > MOST) throw new Error(w.tooMany(MOST));
    pageToken = page.nextPageToken;
  } while (pageToken);
  if (names.length === 0) throw new Error(w.none);
  return names;
}

interface Props {
  place: string;
  onChanged: () => void;
}

export function Relabel(props: Props) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Act call={Meters.method.import} onClick={() => setOpen(true)}>
        {w.open}
      </Act>
      {isOpen && <Form {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function Form({ place, onChanged, onClose }: Props & { onClose: () => void }) {
  const [form, field, set] = useForm({ selector: place, label: "target_room_temp", other: "", value: "" });
  const [tried, setTried] = useState<{ form: typeof form; names: string[]; reply: ImportReply }>();
  const planned = tried?.form === form ? tried : undefined;
  const [label, value] = [form.label || form.other.trim(), form.value.trim()];
  const send = (names: string[], options: { dryRun?: boolean; plan?: string }, reason: string) => {
    const meters = names.map((name) => ({ name, labels: value ? { [label]: value } : {} }));
    return api.meters.import({ meters, options: { columns: ["name", `labels.${label}`], ...options } }, because(reason)).then(sound);
  };
  const act = async (reason: string) => {
    if (planned?.reply.updated) return send(planned.names, { plan: planned.reply.plan }, reason).then(onChanged);
    const names = await namesOf(form.selector.trim());
    setTried({ form, names, reply: await send(names, { dryRun: true }, reason) });
    return STAY;
  };
  const labels = [
    ["target_room_temp", w.room],
    ["target_cooling", w.cooling],
    ["calibration_due", w.calibration],
    ...LEVELS.map((level) => [level, levelName(level)] as const),
    ["", w.other],
  ] as const;
  const kind = KINDS[form.label];
  return (
    <Ask title={w.title} leave={w.cancel} act={planned?.reply.updated ? w.apply(planned.reply.updated) : w.check} onAct={act} onClose={onClose}>
      <PlacePicker label={w.meters} class="ask" {...field("selector")} />
      <Select label={w.label} class="ask" among={labels} {...field("label")} onValue={(label) => set({ label, value: "" })} />
      <div class="fields ask">
        {!form.label && <Input label={w.name} required {...field("other")} />}
        {kind ? (
          <ValueInput key={form.label} label={w.value} hint={w.empty} kind={kind} {...field("value")} />
        ) : (
          <Input label={w.value} hint={w.empty} {...field("value")} />
        )}
      </div>
      {planned && (
        <p class="note fill ask said" role="status">
          {[w.effect(planned.reply.updated, planned.names.length), ...planned.reply.warnings.map(rowText)].join(" ")}
        </p>
      )}
    </Ask>
  );
}
