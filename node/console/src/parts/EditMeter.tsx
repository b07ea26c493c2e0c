// Adds a meter, or changes one.
import { useAnswer } from "../api/answer";
import { api } from "../api/client";
import type { MeterSpec } from "../api/generated/admin_pb";
import { useIfMatch } from "../api/ifMatch";
import { isSource } from "../api/sources";
import { go } from "../browser/address";
import { at } from "../browser/places";
import { words } from "../language/words";
import { Ask } from "./Ask";
import { Input, Select, useForm } from "./Field";
import { useImportOne } from "./importOne";
import { LabelFields } from "./LabelFields";
import { LABEL_COLUMNS, labelForm, labelsOf } from "./labelForm";
import { ProfileField } from "./ProfileField";
import { useSettled } from "./useSettled";

const w = words({
  addTitle: ["Add a meter", "添加热表", "Zähler anlegen"],
  editTitle: (meter: string) => [`Edit ${meter}`, `编辑 ${meter}`, `${meter} bearbeiten`],
  moved: [
    "A new location counts from today. Earlier bills keep the old one.",
    "新位置从今天起生效，以前的账单仍按原位置。",
    "Ein neuer Ort gilt ab heute. Frühere Abrechnungen behalten den alten.",
  ],
  add: ["Add meter", "添加热表", "Zähler anlegen"],
  save: ["Save", "保存", "Speichern"],
  cancel: ["Cancel", "取消", "Abbrechen"],
  name: ["Name", "名称", "Name"],
  line: ["Line", "线路", "Linie"],
  dialect: ["Protocol", "协议", "Protokoll"],
  address: ["Address", "地址", "Adresse"],
  mbus: ["0 to 250, or the 8 digits on the meter", "0 至 250，或表上的 8 位表号", "0 bis 250 oder die 8 Ziffern auf dem Zähler"],
  cjt188: ["Up to 14 digits", "最多 14 位数字", "Bis zu 14 Stellen"],
  modbus: ["Unit id, 1 to 247", "从站地址，1 至 247", "Unit-ID, 1 bis 247"],
  lorawan: ["Its DevEUI, 16 hex digits", "DevEUI，16 位十六进制数", "Seine DevEUI, 16 Hex-Ziffern"],
  optical: ["Its serial number, or any", "表号，或填 any", "Seine Seriennummer, oder any"],
  wireless: ["All 16 digits, as on the Radio page", "完整的 16 位地址，见“无线”页", "Alle 16 Stellen, wie auf der Seite „Funk“"],
  identity: ["Required serial number", "限定表号", "Erwartete Seriennummer"],
  any: ["any", "不限", "beliebig"],
  schedule: ["Schedule", "抄表计划", "Zeitplan"],
  inherited: ["by policy or line", "按策略或线路", "nach Richtlinie oder Linie"],
});

const DIALECTS = [
  ["mbus", "M-Bus"],
  ["cjt188", "CJ/T 188"],
  ["modbus", "Modbus"],
  ["lorawan", "LoRaWAN"],
  ["kmp", "Kamstrup KMP"],
  ["en61107", "EN 61107"],
] as const;
const ADDRESS_HINTS = { mbus: "mbus", cjt188: "cjt188", modbus: "modbus", lorawan: "lorawan", kmp: "optical", en61107: "optical" } as const;
const COLUMNS = ["name", "line", "dialect", "address", "profile", "identity", ...LABEL_COLUMNS];
const LINES_SUGGESTED = 20;

interface Props {
  /** With a name: the meter that is changed. Without one: what a new meter begins with. */
  spec: Partial<MeterSpec>;
  /** Of the meter that is changed. */
  etag?: string;
  onSaved?: () => void;
  onClose: () => void;
}

function filled({ name = "", line = "", dialect = "mbus", address = "", profile = "", identity = "", schedule = "", labels = {} }: Partial<MeterSpec>) {
  return { name, line, dialect, address, profile, identity, schedule, ...labelForm(labels) };
}

export function EditMeter({ spec, etag, onSaved, onClose }: Props) {
  const isNew = !spec.name;
  const [form, field, set] = useForm(filled(spec));
  const check = useImportOne();
  const unchanged = useIfMatch(etag);
  const search = useSettled(form.line);
  const lines = useAnswer((options) => api.lines.list({ search, limit: LINES_SUGGESTED }, options), [search]).value?.lines ?? [];
  const line = lines.find((line) => line.spec?.name === form.line);
  const offered = lines.filter((line) => !line.listens || isSource(line)).map((line) => line.spec?.name ?? "");
  const addressHint = line?.listens && form.dialect === "mbus" ? w.wireless : w[ADDRESS_HINTS[form.dialect as (typeof DIALECTS)[number][0]]];
  const save = async (reason: string) => {
    const { dialect, profile } = form;
    const [name = "", line, address, identity, schedule] = [form.name, form.line, form.address, form.identity, form.schedule].map((text) => text.trim());
    const meters = [{ name, line, dialect, address, profile, identity, schedule, labels: labelsOf(form) }];
    // An interval of the older kind has no field, and stays unless a schedule replaces it.
    const columns = schedule === spec.schedule ? COLUMNS : [...COLUMNS, "schedule"];
    const apply = await check({ name, isNew, send: (options) => api.meters.import({ meters, options: { columns, ...options } }, unchanged(reason)) });
    await apply();
    onSaved?.();
    if (isNew) go(at.meter(name));
  };
  const title = isNew ? w.addTitle : w.editTitle(form.name);
  return (
    <Ask title={title} sub={!isNew && w.moved} leave={w.cancel} act={isNew ? w.add : w.save} onAct={save} onClose={onClose}>
      <div class="fields ask">
        <Input label={w.name} required disabled={!isNew} {...field("name")} />
        <Input label={w.line} required suggestions={offered} {...field("line")} />
        <Select label={w.dialect} among={DIALECTS} {...field("dialect")} onValue={(dialect) => set({ dialect, profile: "" })} />
        <Input label={w.address} hint={addressHint} required {...field("address")} />
        <ProfileField dialect={form.dialect} {...field("profile")} />
        <Input label={w.identity} placeholder={w.any} {...field("identity")} />
      </div>
      <Input label={w.schedule} class="ask" placeholder={w.inherited} {...field("schedule")} />
      <LabelFields field={field} inherited={line?.spec?.labels} />
    </Ask>
  );
}
