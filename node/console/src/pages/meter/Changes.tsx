// What can be changed about a meter: its entry, its device, its address on the bus, whether it is polled, whether it exists.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { Commands, type MeterSpec, Meters } from "../../api/generated/admin_pb";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { EditMeter } from "../../parts/EditMeter";
import type { Fact } from "../../parts/Facts";
import { Input, useForm } from "../../parts/Field";
import { Exchange } from "./Exchange";
import { w } from "./words";

type Change = "edit" | "exchange" | "address" | "switch" | "remove";

interface Props {
  spec: MeterSpec;
  isRadio: boolean;
  /** Whose meter it is. */
  facts: readonly (Fact | undefined)[];
  onChange: () => void;
}

type DialogProps = Props & { onClose: () => void };

export function Changes(props: Props) {
  const { spec, isRadio, facts, onChange } = props;
  const [open, setOpen] = useState<Change>();
  const [warnings, setWarnings] = useState<string[]>();
  const onClose = () => setOpen(undefined);
  const exchanged = (warnings: string[]) => {
    setWarnings(warnings);
    onChange();
  };
  const buttons = [
    ["edit", Meters.method.import, w.edit],
    ["exchange", Meters.method.import, w.exchange],
    ["address", Commands.method.submit, w.setAddress],
    ["switch", Meters.method.setEnabled, spec.disabled ? w.switchOn : w.switchOff],
    ["remove", Meters.method.remove, w.remove],
  ] as const;
  const possible = buttons.filter(([change]) => change !== "address" || !isRadio);
  return (
    <>
      <div class="row wrap acts changes">
        {possible.map(([change, call, text]) => (
          <Act key={change} call={call} onClick={() => setOpen(change)}>
            {text}
          </Act>
        ))}
      </div>
      {warnings && (
        <p class={`note ask said ${warnings.length > 0 ? "late" : "fill"}`} role="status">
          {[isRadio ? w.exchangedByRadio : w.exchanged, ...warnings].join(" ")}
        </p>
      )}
      {open === "edit" && <EditMeter spec={spec} onSaved={onChange} onClose={onClose} />}
      {open === "exchange" && <Exchange spec={spec} facts={facts} onDone={exchanged} onClose={onClose} />}
      {open === "address" && <SetAddress {...props} onClose={onClose} />}
      {open === "switch" && <Switch {...props} onClose={onClose} />}
      {open === "remove" && <Remove {...props} onClose={onClose} />}
    </>
  );
}

function SetAddress({ spec, facts, onChange, onClose }: DialogProps) {
  const [{ address }, field] = useForm({ address: "" });
  // Whoever tries again after an error asks for the same thing, unless he has corrected the address.
  const [key] = useState(() => crypto.randomUUID());
  const action = `set-address=${address.trim()}`;
  return (
    <Ask
      title={w.addressTitle(spec.name)}
      sub={w.addressText}
      facts={[...facts, [w.address, spec.address]]}
      leave={w.cancel}
      act={w.addressAct}
      isRisky
      onAct={(reason) => api.commands.submit({ meter: spec.name, action, key: `${key}-${address.trim()}` }, because(reason)).then(onChange)}
      onClose={onClose}
    >
      <Input label={w.newAddress} class="ask" required {...field("address")} />
    </Ask>
  );
}

/** A meter that is switched off stays in the plant, and nothing is due from it. */
function Switch({ spec: { name, disabled }, onChange, onClose }: DialogProps) {
  return (
    <Ask
      title={disabled ? w.onTitle(name) : w.offTitle(name)}
      sub={disabled ? w.onText : w.offText}
      leave={disabled ? w.leaveOff : w.leaveOn}
      act={disabled ? w.onAct : w.offAct}
      onAct={(reason) => api.meters.setEnabled({ name, enabled: disabled }, because(reason)).then(onChange)}
      onClose={onClose}
    />
  );
}

function Remove({ spec: { name }, facts, onChange, onClose }: DialogProps) {
  return (
    <Ask
      title={w.removeTitle(name)}
      sub={w.removeText}
      facts={facts}
      leave={w.cancel}
      act={w.removeAct}
      isRisky
      onAct={(reason) => api.meters.remove({ name }, because(reason)).then(onChange)}
      onClose={onClose}
    />
  );
}
