// Adds a line, or changes one.
import { api } from "../../api/client";
import type { LineSpec } from "../../api/generated/admin_pb";
import { useIfMatch } from "../../api/ifMatch";
import { willListen } from "../../api/sources";
import { go } from "../../browser/address";
import { at } from "../../browser/places";
import { Ask } from "../../parts/Ask";
import { Input, Select, useForm } from "../../parts/Field";
import { useImportOne } from "../../parts/importOne";
import { LabelFields } from "../../parts/LabelFields";
import { LABEL_COLUMNS, labelForm, labelsOf } from "../../parts/labelForm";
import { ValueInput } from "../../parts/ValueInput";
import { w } from "./words";

const COLUMNS = ["name", "endpoint", "baud", "parity", "stop_bits", "extra_answer_ms", "repeats", "schedule", ...LABEL_COLUMNS];
const PARITIES = ["even", "none", "odd"] as const;
const STOP_BITS = ["1", "2"];

function filled({ name = "", endpoint = "", baud, parity, stopBits, extraAnswerMs = 0, repeats = 2, schedule = "", labels = {} }: Partial<LineSpec>) {
  const numbers = { baud: String(baud || 2400), stopBits: String(stopBits || 1), extraAnswerMs: String(extraAnswerMs), repeats: String(repeats) };
  return { name, endpoint, parity: parity || "even", schedule, ...numbers, ...labelForm(labels) };
}

/** Without `spec`, a new one. */
export function EditLine({ spec, etag, onClose }: { spec?: LineSpec; etag?: string; onClose: () => void }) {
  const [form, field] = useForm(filled(spec ?? {}));
  const check = useImportOne();
  const unchanged = useIfMatch(etag);
  const listens = willListen(form.endpoint);
  const save = async (reason: string) => {
    const name = form.name.trim();
    const numbers = { baud: Number(form.baud), stopBits: Number(form.stopBits), extraAnswerMs: Number(form.extraAnswerMs), repeats: Number(form.repeats) };
    const lines = [{ name, endpoint: form.endpoint.trim(), parity: form.parity, schedule: form.schedule.trim(), labels: labelsOf(form), ...numbers }];
    const apply = await check({ name, isNew: !spec, send: (options) => api.lines.import({ lines, options: { columns: COLUMNS, ...options } }, unchanged(reason)) });
    await apply();
    if (!spec) go(at.line(name));
  };
  return (
    <Ask title={spec ? w.editTitle(spec.name) : w.addTitle} leave={w.leave} act={spec ? w.editAct : w.addAct} onAct={save} onClose={onClose}>
      {!spec && <Input label={w.name} class="ask" required {...field("name")} />}
      <Input label={w.endpoint} class="ask" hint={listens ? w.optionsHint : w.endpointHint} required {...field("endpoint")} />
      {!listens && (
        <div class="fields ask">
          <ValueInput label={w.baud} kind="whole" min="1" required {...field("baud")} />
          <Select label={w.parity} among={PARITIES.map((parity) => [parity, w[`${parity}Parity`]])} {...field("parity")} />
          <Select label={w.stopBits} among={STOP_BITS} {...field("stopBits")} />
          <ValueInput label={w.extra} kind="whole" min="0" required {...field("extraAnswerMs")} />
          <ValueInput label={w.repeats} kind="whole" min="0" required {...field("repeats")} />
        </div>
      )}
      <Input label={w.schedule} class="ask" {...field("schedule")} />
      <LabelFields field={field} />
    </Ask>
  );
}
