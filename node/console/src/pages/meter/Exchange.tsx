// Another device takes the meter's place. The meter keeps its name, its labels and its readings.
import { useRef } from "preact/hooks";
import { api, because } from "../../api/client";
import type { MeterSpec } from "../../api/generated/admin_pb";
import { useIfMatch } from "../../api/ifMatch";
import { energyUnit } from "../../api/plant";
import { remarkText } from "../../codes/bills";
import { capital } from "../../codes/problems";
import { momentText } from "../../format/calendar";
import { now, plantZone } from "../../format/clock";
import { civilText, momentOf } from "../../format/zoned";
import { Ask } from "../../parts/Ask";
import type { Fact } from "../../parts/Facts";
import { Input, Select, useForm } from "../../parts/Field";
import { useImportOne } from "../../parts/importOne";
import { ProfileField } from "../../parts/ProfileField";
import { despiteDoubts, saveValues } from "../../parts/registerValues";
import { ValueInput } from "../../parts/ValueInput";
import { w } from "./words";

const COLUMNS = ["name", "address", "profile", "identity", "labels.calibration_due"];
/** A wireless M-Bus address begins with the digits that are printed on the device. */
const SERIAL_DIGITS = 8;
const UNITS = ["kWh", "MWh", "GJ", "MJ", "Gcal"];

interface Props {
  spec: MeterSpec;
  etag: string;
  isRadio: boolean;
  /** No reading will show the exchange, so both values are needed. */
  isByHand: boolean;
  facts: readonly (Fact | undefined)[];
  /** With the cluster's doubts about the values. */
  onDone: (warnings: string[]) => void;
  onClose: () => void;
}

export function Exchange({ spec: { name, dialect, ...spec }, etag, isRadio, isByHand, facts, onDone, onClose }: Props) {
  const first = {
    address: isRadio ? "" : spec.address,
    profile: spec.profile,
    serial: "",
    key: "",
    calibration: "",
    value: "",
    firstValue: "",
    unit: energyUnit.value as string,
  };
  const [form, field] = useForm({ ...first, time: civilText(now(), plantZone.value).slice(0, -3).replace(" ", "T") });
  const check = useImportOne();
  const unchanged = useIfMatch(etag);
  // If the last of the changes fails, another attempt must not record the values again.
  const recorded = useRef<string[]>(undefined);
  const hasValues = isByHand || Boolean(form.value || form.firstValue);
  const address = form.address.trim();
  const serial = isRadio ? address.slice(0, dialect === "mbus" ? SERIAL_DIGITS : undefined) : form.serial.trim();
  const record = async (onlyIfPlausible: boolean, reason: string) => {
    const at = momentOf(form.time, plantZone.value);
    if (at === undefined) throw new Error(w.noSuchTime(momentText(form.time)));
    const edit = { meter: name, kind: "exchange", at, value: form.value.trim(), firstValue: form.firstValue.trim(), unit: form.unit, serial };
    return (await saveValues({ ...edit, onlyIfPlausible }, reason)).warnings.map((warning) => capital(remarkText(warning)));
  };
  const addKey = (reason: string) => api.radio.addKeys({ keys: [{ scope: { serialNumber: serial }, key: form.key.trim() }] }, because(reason));
  const save = (onlyIfPlausible: boolean) => async (reason: string) => {
    const labels: Record<string, string> = form.calibration ? { calibration_due: form.calibration } : {};
    // A meter that accepts any serial number goes on doing so.
    const meters = [{ name, address, profile: form.profile, identity: spec.identity && serial, labels }];
    const send = (options: object) => api.meters.import({ meters, options: { columns: COLUMNS, ...options } }, unchanged(reason));
    const apply = await check({ name, isNew: false, send });
    // Before the meter is changed: a mistyped key then leaves all as it was.
    if (form.key.trim()) await addKey(reason);
    if (hasValues) recorded.current ??= await record(onlyIfPlausible, reason);
    await apply();
    onDone(recorded.current ?? []);
  };
  return (
    <Ask
      title={w.exchangeTitle(name)}
      sub={w.exchangeText}
      facts={facts}
      leave={w.cancel}
      act={w.exchangeAct}
      needsReason
      onAct={save(true)}
      anyway={[despiteDoubts(save(false))]}
      onClose={onClose}
    >
      <div class="fields ask">
        <Input label={isRadio ? w.newRadioAddress : w.newAddress} required {...field("address")} />
        {!isRadio && <Input label={w.newSerial} required={Boolean(spec.identity)} {...field("serial")} />}
        <ProfileField dialect={dialect} {...field("profile")} />
        <ValueInput label={w.calibration} hint={spec.labels.calibration_due && w.oldCalibration} kind="day" {...field("calibration")} />
      </div>
      {isRadio && dialect === "mbus" && <Input label={w.newKey} hint={w.newKeyHint} class="ask" kind="key" {...field("key")} />}
      <p class="small dim ask">{w.valuesText}</p>
      <div class="fields of-three ask">
        <ValueInput label={w.finalValue} kind="decimal" required={hasValues} {...field("value")} />
        <ValueInput label={w.firstValue} kind="decimal" required={hasValues} {...field("firstValue")} />
        <Select label={w.unit} among={UNITS} {...field("unit")} />
      </div>
      <ValueInput label={w.timeIn(plantZone.value)} class="ask" kind="moment" required={hasValues} {...field("time")} />
    </Ask>
  );
}
