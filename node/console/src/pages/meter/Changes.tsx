// What can be changed about a meter: its entry, its device, its address on the bus, whether it is polled, whether it exists.
import type { DescMethod } from "@bufbuild/protobuf";
import { useContext, useEffect, useRef, useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { Commands, type MeterSpec, Meters } from "../../api/generated/admin_pb";
import { asked, changed, go } from "../../browser/address";
import { bringIntoView } from "../../browser/failuresInView";
import { at } from "../../browser/places";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { EditMeter } from "../../parts/EditMeter";
import type { Fact } from "../../parts/Facts";
import { Input, useForm } from "../../parts/Field";
import { IsExample } from "../../parts/Greyed";
import { Redecode } from "../../parts/Redecode";
import { Tools } from "../../parts/Tools";
import { Exchange } from "./Exchange";
import { w } from "./words";

type Change = "edit" | "exchange" | "address" | "raw" | "switch" | "remove";

interface Props {
  spec: MeterSpec;
  etag: string;
  isRadio: boolean;
  /** Its line listens, too, but nothing comes from it. */
  isByHand: boolean;
  /** Whose meter it is. */
  facts: readonly (Fact | undefined)[];
  onChange: () => void;
}

type DialogProps = Props & { onClose: () => void };

export function Changes(props: Props) {
  const { spec, etag, isRadio, isByHand, facts, onChange } = props;
  // The grey example of a page that is loading opens no form.
  const isExample = useContext(IsExample);
  const [open, setOpen] = useState<Change | undefined>(!isExample && asked<string>("do", "") === "exchange" ? "exchange" : undefined);
  const [warnings, setWarnings] = useState<string[]>();
  const outcome = useRef<HTMLParagraphElement>(null);
  // A round opens the form at the top of the page, far from here.
  useEffect(() => void (outcome.current && !open && bringIntoView(outcome.current)), [warnings, open === "exchange"]);
  const onClose = () => {
    setOpen(undefined);
    if (asked("do", "")) go(changed({ do: undefined }), true);
  };
  const exchanged = (warnings: string[]) => {
    setWarnings(warnings);
    onChange();
  };
  const button = (change: Change, call: DescMethod, text: string) => (
    <Act call={call} onClick={() => setOpen(change)}>
      {text}
    </Act>
  );
  return (
    <>
      <div class="row wrap acts changes">
        {button("edit", Meters.method.import, w.edit)}
        {button("exchange", Meters.method.import, w.exchange)}
        {button("switch", Meters.method.setEnabled, spec.disabled ? w.switchOn : w.switchOff)}
        {button("remove", Meters.method.remove, w.remove)}
      </div>
      <Tools class="next">
        <div class="row wrap">
          {!isRadio && button("address", Commands.method.submit, w.setAddress)}
          {!isRadio && button("raw", Commands.method.submit, w.sendBytes)}
          <Redecode meter={spec.name} />
        </div>
      </Tools>
      {warnings && (
        <p class={`note ask said ${warnings.length > 0 ? "late" : "fill"}`} role="status" ref={outcome}>
          {[isByHand ? w.exchangedByHand : isRadio ? w.exchangedByRadio : w.exchanged, ...warnings].join(" ")}
        </p>
      )}
      {open === "edit" && <EditMeter spec={spec} etag={etag} onSaved={onChange} onClose={onClose} />}
      {open === "exchange" && (
        <Exchange spec={spec} etag={etag} isRadio={isRadio && !isByHand} isByHand={isByHand} facts={facts} onDone={exchanged} onClose={onClose} />
      )}
      {open === "address" && <SetAddress {...props} onClose={onClose} />}
      {open === "raw" && <SendBytes {...props} onClose={onClose} />}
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

/** The command's page shows what comes back. */
function SendBytes({ spec, facts, onClose }: DialogProps) {
  const [{ bytes }, field] = useForm({ bytes: "" });
  const [key] = useState(() => crypto.randomUUID());
  const hex = bytes.replace(/\s/g, "");
  const send = async (reason: string) => {
    const { id } = await api.commands.submit({ meter: spec.name, action: `raw=${hex}`, key }, because(reason));
    go(`${at.commands()}/${id}`);
  };
  return (
    <Ask title={w.bytesTitle(spec.name)} sub={w.bytesText} facts={facts} leave={w.cancel} act={w.bytesAct} isRisky onAct={send} onClose={onClose}>
      <Input label={w.hexBytes} class="ask" kind="key" placeholder="10 40 05 45 16" required {...field("bytes")} />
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
