// The dialog for a reading that was taken by hand, such as a tenant's card. Its button is an Act of Billing.method.editReadings.
//     {isEntering && <EnterReading meter={name} onClose={..} />}
import { useState } from "preact/hooks";
import type { EditReadingsReply } from "../api/generated/billing_pb";
import { COUNTERS, counterName, remarkText, unitsOf } from "../codes/bills";
import { capital } from "../codes/problems";
import { momentText } from "../format/calendar";
import { plantZone } from "../format/clock";
import { momentOf } from "../format/zoned";
import { words } from "../language/words";
import { Ask, STAY } from "./Ask";
import { Dialog } from "./Dialog";
import { Select, useForm } from "./Field";
import { MeterInput } from "./MeterInput";
import { despiteDoubts, saveValues } from "./registerValues";
import { ValueInput } from "./ValueInput";

export const readingWords = words({
  enter: ["Enter a reading…", "补录读数…", "Ablesung erfassen…"],
  title: ["Enter a manual reading", "补录人工读数", "Ablesung von Hand erfassen"],
  text: [
    "What the meter sent stays stored, and the edit can be withdrawn.",
    "热表上传的原始数据会保留，修改可以撤销。",
    "Was der Zähler gesendet hat, bleibt gespeichert, und die Änderung lässt sich zurücknehmen.",
  ],
  meter: ["Meter", "热表", "Zähler"],
  counter: ["Quantity", "项目", "Messgröße"],
  value: ["Register", "读数", "Zählerstand"],
  unit: ["Unit", "单位", "Einheit"],
  timeIn: (zone: string) => [`Time (${zone})`, `时间（${zone}）`, `Zeit (${zone})`],
  noSuchTime: (time: string, zone: string) => [
    `There is no time ${time} in ${zone}: give another one.`,
    `${zone} 不存在时间 ${time}：请填写其他时间。`,
    `Die Zeit ${time} gibt es in ${zone} nicht: Geben Sie eine andere an.`,
  ],
  cancel: ["Cancel", "取消", "Abbrechen"],
  save: ["Save", "保存", "Speichern"],
  close: ["Close", "关闭", "Schließen"],
  saved: ["The reading is saved", "读数已保存", "Die Ablesung ist gespeichert"],
  savedText: [
    "It counts from the next calculation of a run on. Under Billing, Edits, it can be withdrawn.",
    "下次计算结算批次时生效。可在“计费”的“修改记录”中撤销。",
    "Sie zählt ab der nächsten Berechnung eines Laufs. Unter Abrechnung, Änderungen lässt sie sich zurücknehmen.",
  ],
});
const w = readingWords;

/** A typed time in the plant's zone, ms. Throws for one that the clocks skip. */
export function typedMoment(time: string): number {
  const at = momentOf(time, plantZone.value);
  if (at === undefined) throw new Error(w.noSuchTime(momentText(time), plantZone.value));
  return at;
}

interface Props {
  /** Its name. Without it, and without `counter`, the dialog asks. */
  meter?: string;
  /** In place of the name, which a removed meter may have lost to another. */
  meterId?: number;
  counter?: string;
  unit?: string;
  /** For a page that shows the outcome and its warnings itself. */
  onSaved?: (reply: EditReadingsReply) => Promise<void> | void;
  onClose: () => void;
}

export function EnterReading({ meter, meterId, counter, unit, onSaved, onClose }: Props) {
  const [form, field, set] = useForm({ meter: meter ?? "", counter: counter ?? "energy", time: "", value: "", unit: unit ?? "" });
  const [saved, setSaved] = useState<EditReadingsReply>();
  const save = (onlyIfPlausible: boolean) => async (reason: string) => {
    const { time, ...entered } = form;
    const request = { ...entered, kind: "reading", meter: meterId ? `#${meterId}` : form.meter.trim(), at: typedMoment(time) };
    const reply = await saveValues({ ...request, onlyIfPlausible }, reason);
    if (onSaved) return onSaved(reply);
    setSaved(reply);
    return STAY;
  };
  if (saved) return <Saved reply={saved} onClose={onClose} />;
  const units = unitsOf(form.counter);
  return (
    <Ask
      title={w.title}
      sub={w.text}
      facts={meter ? [[w.meter, meter]] : undefined}
      leave={w.cancel}
      act={w.save}
      needsReason
      onAct={save(true)}
      anyway={[despiteDoubts(save(false))]}
      onClose={onClose}
    >
      {!meter && <MeterInput label={w.meter} class="ask" {...field("meter")} />}
      <ValueInput label={w.timeIn(plantZone.value)} class="ask" kind="moment" required {...field("time")} />
      {!counter && (
        <Select
          label={w.counter}
          class="ask"
          among={COUNTERS.map((counter) => [counter, counterName(counter)])}
          {...field("counter")}
          onValue={(counter) => set({ counter, unit: "" })}
        />
      )}
      <div class="fields ask">
        <ValueInput label={w.value} kind="decimal" required {...field("value")} />
        <Select label={w.unit} among={units} {...field("unit")} value={form.unit || units[0]![0]} />
      </div>
    </Ask>
  );
}

function Saved({ reply, onClose }: { reply: EditReadingsReply; onClose: () => void }) {
  return (
    <Dialog label={w.saved} onClose={onClose}>
      <div class="dlg">
        <h2 class="h2">{w.saved}</h2>
        <p class="sub">{w.savedText}</p>
        {reply.warnings.map((warning) => (
          <p key={warning.text} class="note late ask" role="alert">
            {capital(remarkText(warning))}
          </p>
        ))}
        <div class="row end">
          <button type="button" class="btn" data-first onClick={onClose}>
            {w.close}
          </button>
        </div>
      </div>
    </Dialog>
  );
}
