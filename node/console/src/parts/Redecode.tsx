// Decodes stored telegrams again after a profile was corrected: first what would change, then the change.
import { useEffect, useState } from "preact/hooks";
import { api, because } from "../api/client";
import { Readings } from "../api/generated/admin_pb";
import { plantZone } from "../format/clock";
import { moments } from "../format/days";
import { counted, number } from "../format/number";
import { words } from "../language/words";
import { Act } from "./Act";
import { Ask, STAY } from "./Ask";
import { Facts } from "./Facts";
import { useForm } from "./Field";
import { PlacePicker } from "./PlacePicker";
import { ValueInput } from "./ValueInput";

const w = words({
  open: ["Decode again…", "重新解析…", "Neu dekodieren…"],
  title: ["Decode stored telegrams again", "重新解析已保存的报文", "Gespeicherte Telegramme neu dekodieren"],
  text: [
    "For meters whose model or profile was corrected. Nothing changes until you have seen the preview.",
    "用于型号或配置已更正的热表。确认预览之前不会更改任何数据。",
    "Für Zähler, deren Modell oder Profil korrigiert wurde. Geändert wird erst nach der Vorschau.",
  ],
  ofProfile: (name: string) => [
    `The change is in force for new readings. Shall the stored readings of the meters of ${name} follow it? Nothing changes until you have seen the preview.`,
    `更改已对新读数生效。是否同时重新解析 ${name} 相关热表已保存的读数？确认预览之前不会更改任何数据。`,
    `Die Änderung gilt für neue Ablesungen. Sollen ihr die gespeicherten Ablesungen der Zähler von ${name} folgen? Geändert wird erst nach der Vorschau.`,
  ],
  meters: ["Meters", "热表", "Zähler"],
  first: ["First day", "开始日期", "Erster Tag"],
  last: ["Last day", "结束日期", "Letzter Tag"],
  unlimited: ["empty: no limit", "留空：不限", "leer: unbegrenzt"],
  check: ["Preview", "预览", "Vorschau"],
  apply: (n: number) => [`Change ${counted(n, "reading")}`, `更改 ${number(n)} 条读数`, `${counted(n, "Ablesung", "Ablesungen")} ändern`],
  changed: ["Readings that change", "将改变的读数", "Ablesungen, die sich ändern"],
  recovered: ["Missed readings that are recovered", "可找回的缺抄读数", "Fehlende, die wiederhergestellt werden"],
  unchanged: ["Unchanged", "不变", "Unverändert"],
  skipped: ["Without a usable telegram", "没有可用报文", "Ohne brauchbares Telegramm"],
  left: (n: number) => [`${counted(n, "meter")} to go`, `还剩 ${number(n)} 块热表`, `Noch ${number(n)} Zähler`],
  broken: ["The node stopped before the end. Try again.", "节点在完成前中断，请重试。", "Der Knoten hat vor dem Ende abgebrochen. Versuchen Sie es erneut."],
  cancel: ["Cancel", "取消", "Abbrechen"],
});

const COUNTS = ["changed", "recovered", "unchanged", "skipped"] as const;
type Counts = Record<(typeof COUNTS)[number], number>;

/** One meter, or those of a place. */
type Props = { meter: string; place?: never } | { meter?: never; place: string };

export function Redecode(props: Props) {
  const [stop, setStop] = useState<AbortController>();
  const close = () => {
    stop?.abort();
    setStop(undefined);
  };
  return (
    <>
      <Act call={Readings.method.redecode} onClick={() => setStop(new AbortController())}>
        {w.open}
      </Act>
      {stop && <Form {...props} signal={stop.signal} onClose={close} />}
    </>
  );
}

/** The same dialog for the meters of a profile, which opens at once. */
export function RedecodeProfile({ name, warning, onClose }: { name: string; warning?: string; onClose: () => void }) {
  const [stop] = useState(() => new AbortController());
  useEffect(() => () => stop.abort(), []);
  return <Form ofProfile={name} warning={warning} signal={stop.signal} onClose={onClose} />;
}

interface FormProps {
  meter?: string;
  place?: string;
  ofProfile?: string;
  warning?: string;
  signal: AbortSignal;
  onClose: () => void;
}

function Form({ meter, place = "", ofProfile, warning, signal, onClose }: FormProps) {
  const [form, field] = useForm({ selector: place, first: "", last: "" });
  const [tried, setTried] = useState<{ form: typeof form; counts: Counts }>();
  const [left, setLeft] = useState(0);
  const counts = tried?.form === form ? tried.counts : undefined;
  const changes = counts ? counts.changed + counts.recovered : 0;
  const act = async (reason: string) => {
    const day = (day: string) => moments({ first: day, last: day }, plantZone.value);
    const request = { meter, ofProfile, selector: form.selector.trim(), from: day(form.first)?.from, to: day(form.last)?.to, apply: changes > 0 };
    const sums: Counts = { changed: 0, recovered: 0, unchanged: 0, skipped: 0 };
    let isComplete = false;
    for await (const one of api.readings.redecode(request, { ...because(reason), signal })) {
      for (const count of COUNTS) sums[count] += one[count];
      isComplete = one.metersLeft === 0;
      setLeft(one.metersLeft);
    }
    if (!isComplete) throw new Error(w.broken);
    setTried({ form, counts: sums });
    return request.apply ? undefined : STAY;
  };
  return (
    <Ask
      title={w.title}
      sub={ofProfile ? w.ofProfile(ofProfile) : w.text}
      leave={w.cancel}
      act={changes ? w.apply(changes) : w.check}
      isRisky={changes > 0}
      onAct={act}
      onClose={onClose}
    >
      {warning && <p class="warn ask">{warning}</p>}
      {!meter && !ofProfile && <PlacePicker label={w.meters} class="ask" {...field("selector")} />}
      <div class="fields ask">
        <ValueInput label={w.first} hint={w.unlimited} kind="day" {...field("first")} />
        <ValueInput label={w.last} hint={w.unlimited} kind="day" min={form.first} {...field("last")} />
      </div>
      <div role="status">
        {left > 0 && <p class="small dim ask">{w.left(left)}</p>}
        {counts && <Facts class="ask wide-names" of={COUNTS.map((count) => [w[count], number(counts[count])])} />}
      </div>
    </Ask>
  );
}
