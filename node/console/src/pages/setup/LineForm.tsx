// Step 1: where the line is. It stays on the page during the scan, so that a wrong setting is corrected in place.
import { useState } from "preact/hooks";
import { api } from "../../api/client";
import { type LineSpec, Lines } from "../../api/generated/admin_pb";
import { ABSENT, ifMatch } from "../../api/ifMatch";
import { status } from "../../api/status";
import { go } from "../../browser/address";
import { at } from "../../browser/places";
import { type Bound, Input, Select } from "../../parts/Field";
import { useImportOne } from "../../parts/importOne";
import { ValueInput } from "../../parts/ValueInput";
import { type Change, type Draft, keepDraft, NEW_DRAFT } from "./draft";
import { COLUMNS, fieldsOf, type LineFields, SCHEMES, type Scheme, specOf } from "./lineFields";
import { scanFields } from "./scanFields";
import { StepForm } from "./StepForm";
import { w } from "./words";

const BAUDS = ["300", "600", "1200", "2400", "4800", "9600", "19200", "38400", "57600", "115200"];
const PARITIES = ["even", "none", "odd"] as const;
const STOP_BITS = ["1", "2"];
const EXAMPLES: Readonly<Record<string, string>> = { serial: "/dev/ttyUSB0", "modbus-tcp": "192.168.1.50:502", dialin: "12345678" };

interface Props {
  /** Without it, a new line. */
  spec?: LineSpec;
  etag?: string;
  draft: Draft;
  change: Change;
  onSaved?: () => void;
}

export function LineForm({ spec, etag = ABSENT, draft, change, onSaved }: Props) {
  const saved = fieldsOf(spec ?? { name: `line-${(status.value?.lines?.total ?? 0) + 1}` });
  const fields = { ...saved, ...draft.fields };
  const field = (name: keyof LineFields): Bound => ({
    name,
    value: fields[name],
    onValue: (value) => change((draft) => ({ fields: { ...draft.fields, [name]: value } })),
  });
  // An option that is left from an earlier scan must be seen.
  const [hadOptions] = useState(Boolean(fields.from || fields.to || fields.mask || fields.digits));
  const check = useImportOne();
  const line = specOf(fields);
  const isChanged = !spec || JSON.stringify(line) !== JSON.stringify(specOf(saved));
  const scan = async () => {
    if (isChanged) {
      const send = (options: object) => api.lines.import({ lines: [line], options: { columns: COLUMNS, ...options } }, ifMatch(etag));
      const apply = await check({ name: line.name, isNew: !spec, send });
      await apply();
      onSaved?.();
    }
    const kept = scanFields(fields);
    if (spec) return change((draft) => ({ fields: kept, found: [], scan: draft.scan + 1 }));
    keepDraft("", NEW_DRAFT);
    keepDraft(line.name, { ...NEW_DRAFT, fields: kept, scan: 1 });
    go(at.setup(line.name), true);
  };
  const scheme = fields.scheme as Scheme;
  const isOfPort = scheme === "serial" || scheme === "rfc2217";
  const methods = [
    ["", w.detect],
    ["secondary primary", "M-Bus"],
    ["cjt188", "CJ/T 188"],
    ["modbus", "Modbus"],
  ] as const;
  return (
    <StepForm call={Lines.method.import} act={spec && isChanged ? w.saveAndScan : w.scan} isMain={isChanged || draft.found.length === 0} onAct={scan}>
      <h2 class="h2">{w.lineTitle}</h2>
      <div class="setup-line">
        <Select label={w.connection} among={SCHEMES.map((scheme) => [scheme, w[scheme]])} {...field("scheme")} />
        <Input
          label={scheme === "serial" ? w.device : scheme === "dialin" ? w.unit : w.hostAndPort}
          placeholder={EXAMPLES[scheme] ?? "192.168.1.50:4001"}
          required
          {...field("address")}
        />
        <Input label={w.lineName} required disabled={Boolean(spec)} {...field("name")} />
        <Select label={w.baud} among={BAUDS} {...field("baud")} />
        <Select label={w.parity} among={PARITIES.map((parity) => [parity, w[`${parity}Parity`]])} {...field("parity")} />
        <Select label={w.stopBits} among={STOP_BITS} {...field("stopBits")} />
        <ValueInput label={w.extra} kind="whole" min="0" required {...field("extraAnswerMs")} />
        <Select label={w.protocol} among={methods} {...field("methods")} />
      </div>
      <p class="small dim setup-hint">{isOfPort ? w.setByHearth : w.setOnGateway}</p>
      <details class="setup-hint" open={hadOptions}>
        <summary class="small dim">{w.scanOptions}</summary>
        <div class="fields setup-hint setup-options">
          <ValueInput label={w.firstAddress} kind="whole" min="0" max="250" {...field("from")} />
          <ValueInput label={w.lastAddress} kind="whole" min="0" max="250" {...field("to")} />
          <Input label={w.mask} placeholder="1234FFFF" {...field("mask")} />
          <Select
            label={w.hexDigits}
            among={[
              ["", w.ifNeeded],
              ["hex", w.always],
            ]}
            {...field("digits")}
          />
        </div>
        <p class="small dim setup-hint">{w.scanOptionsHint}</p>
      </details>
    </StepForm>
  );
}
