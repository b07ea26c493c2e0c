// The form of a rule. It saves only what it has just tried on the last seven days.
import { useState } from "preact/hooks";
import { api } from "../../api/client";
import type { AlarmRuleQuantity, SetAlarmRuleReply } from "../../api/generated/admin_pb";
import { ABSENT, ifMatch } from "../../api/ifMatch";
import { Ask, STAY } from "../../parts/Ask";
import { type Bound, Input, Select, useForm } from "../../parts/Field";
import { PlacePicker } from "../../parts/PlacePicker";
import { quantityName } from "../../parts/quantityNames";
import { SEVERITIES, severityName } from "../../parts/severity";
import { ValueInput } from "../../parts/ValueInput";
import { type Draft, requestOf, stateOf, TICKED } from "./draft";
import { Trial } from "./Trial";
import { w } from "./words";

export interface Editing {
  title: string;
  about?: string;
  draft: Draft;
  /** Of the rule that is changed; undefined: a new one. */
  etag?: string;
}

interface Props extends Editing {
  quantities: readonly AlarmRuleQuantity[];
  onClose: () => void;
}

/** A dry run, and the request that it was of. */
interface Tried {
  request: string;
  reply: SetAlarmRuleReply;
}

export function EditRule({ title, about, draft, etag, quantities, onClose }: Props) {
  const isNew = etag === undefined;
  const [form, field] = useForm(draft);
  const [tried, setTried] = useState<Tried>();
  const { unit = "", states = [] } = quantities.find(({ name }) => name === form.quantity) ?? {};
  const request = requestOf(form, states);
  const trial = tried?.request === JSON.stringify(request) ? tried.reply : undefined;
  const act = async (reason: string) => {
    // A new rule replaces only the one that its trial has named.
    if (trial) return api.alarms.setRule(request, ifMatch(etag ?? trial.replaces?.etag ?? ABSENT, reason));
    setTried({ request: JSON.stringify(request), reply: await api.alarms.setRule({ ...request, dryRun: true }, ifMatch(etag ?? "")) });
    return STAY;
  };
  const named = (keys: readonly ("below" | "above" | "s" | "min" | "h")[]) => keys.map((key) => [key, w[key]] as const);
  return (
    <Ask title={title} sub={about} leave={w.cancel} act={trial ? w.save : w.tryIt} onAct={act} onClose={onClose}>
      <div class="fields ask">
        <Input label={w.name} required disabled={!isNew} {...field("name")} />
        <Select label={w.severity} among={SEVERITIES.map((severity) => [severity, severityName(severity)])} {...field("severity")} />
        <Select label={w.quantity} among={quantities.map(({ name }) => [name, quantityName(name)])} {...field("quantity")} />
        {states.length > 0 ? (
          <Select label={w.state} among={states} {...field("state")} value={stateOf(form, states)} />
        ) : (
          <>
            <Select label={w.side} among={named(["below", "above"])} {...field("side")} />
            <ValueInput label={w.limit(unit)} kind="decimal" required {...field("limit")} />
            <ValueInput label={w.clearsAt(unit)} kind="decimal" hint={w.clearsHint} {...field("clearsAt")} />
          </>
        )}
        <ValueInput label={w.duration} kind="decimal" required min="0" max="999999" {...field("duration")} />
        <Select label={w.timeUnit} among={named(["s", "min", "h"])} {...field("timeUnit")} />
      </div>
      <div class="row wrap rule-ticks">
        <Tick label={w.whileFlowing} {...field("whileFlowing")} />
        <Tick label={w.inSeason} {...field("inSeason")} />
      </div>
      <PlacePicker label={w.place} class="ask" {...field("selector")} />
      {draft.label && <Input label={w.label} class="ask" kind="key" required {...field("label")} />}
      {trial && <Trial reply={trial} isNew={isNew} />}
    </Ask>
  );
}

function Tick({ label, name, value, onValue }: Bound & { label: string }) {
  return (
    <label class="row">
      <input type="checkbox" name={name} checked={Boolean(value)} onChange={(event) => onValue(event.currentTarget.checked ? TICKED : "")} />
      {label}
    </label>
  );
}
