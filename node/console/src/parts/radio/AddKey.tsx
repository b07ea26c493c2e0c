// Adds one key. It stays in the dialog, and goes with it.
import { api, because } from "../../api/client";
import type { HeardSender } from "../../api/generated/radio_pb";
import { Ask } from "../Ask";
import { Input, Select, useForm } from "../Field";
import { w } from "./words";

interface Props {
  /** Whose key it is; without one, the dialog asks. */
  sender?: Pick<HeardSender, "serialNumber" | "manufacturer">;
  /** Their names. */
  sources?: readonly string[];
  onAdded: () => void;
  onClose: () => void;
}

export function AddKey({ sender, sources = [], onAdded, onClose }: Props) {
  const { serialNumber = "", manufacturer = "" } = sender ?? {};
  const [form, field] = useForm({ scope: "meter", serialNumber, manufacturer, line: sources[0] ?? "", key: "" });
  const add = async (reason: string) => {
    const maker = { manufacturer: form.manufacturer.trim().toUpperCase() };
    const scope = form.scope === "source" ? { line: form.line } : form.scope === "meter" ? { ...maker, serialNumber: form.serialNumber.trim() } : maker;
    await api.radio.addKeys({ keys: [{ scope, key: form.key.trim() }] }, because(reason));
    onAdded();
  };
  const scopes: [string, string][] = [
    ["meter", w.ofMeter],
    ["manufacturer", w.ofManufacturer],
  ];
  if (sources.length > 0) scopes.push(["source", w.ofSource]);
  const title = sender ? w.addTitleOf(`${manufacturer} ${serialNumber}`.trim()) : w.addTitle;
  return (
    <Ask title={title} sub={w.addText} leave={w.cancel} act={w.addAct} onAct={add} onClose={onClose}>
      {!sender && <Select label={w.scope} class="ask" among={scopes} {...field("scope")} />}
      {!sender && form.scope === "meter" && (
        <div class="fields ask">
          <Input label={w.serial} hint={w.serialHint} required {...field("serialNumber")} />
          <Input label={w.manufacturer} hint={w.manufacturerHint} placeholder={w.any} {...field("manufacturer")} />
        </div>
      )}
      {form.scope === "manufacturer" && <Input label={w.manufacturer} class="ask" hint={w.manufacturerHint} required {...field("manufacturer")} />}
      {form.scope === "source" && <Select label={w.source} class="ask" among={sources} {...field("line")} />}
      <Input label={w.key} class="ask" kind="key" hint={w.keyHint} required {...field("key")} />
    </Ask>
  );
}
