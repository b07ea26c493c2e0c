// Adds a line that listens. Its schedule and its labels are edited on the Lines page.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { Lines } from "../../api/generated/admin_pb";
import { LISTENING_SCHEMES } from "../../api/sources";
import { go } from "../../browser/address";
import { at } from "../../browser/places";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { Input, Select, useForm } from "../../parts/Field";
import { useImportOne } from "../../parts/importOne";
import { endpointOf, hasBrokerUser } from "./endpoints";
import { w } from "./words";

export function AddSource({ look, onAdded }: { look?: "main"; onAdded: () => void }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Act call={Lines.method.import} look={look} onClick={() => setOpen(true)}>
        {w.addSource}
      </Act>
      {isOpen && <Form onAdded={onAdded} onClose={() => setOpen(false)} />}
    </>
  );
}

function Form({ onAdded, onClose }: { onAdded: () => void; onClose: () => void }) {
  const [form, field] = useForm({ name: "", scheme: "push", address: "" });
  const check = useImportOne();
  const isPush = form.scheme === "push";
  const save = async (reason: string) => {
    const name = form.name.trim();
    const endpoint = endpointOf(form.scheme, isPush ? "" : form.address);
    const send = (options: object) => api.lines.import({ lines: [{ name, endpoint }], options }, because(reason));
    await (await check({ name, isNew: true, send }))();
    onAdded();
    go(at.radio({ tab: isPush || hasBrokerUser(endpoint) ? "delivery" : undefined, source: name }));
  };
  const hint = form.scheme.startsWith("mqtt") ? w.brokerHint : w.receiverHint;
  return (
    <Ask title={w.sourceTitle} sub={w.sourceText} leave={w.cancel} act={w.sourceAct} onAct={save} onClose={onClose}>
      <Input label={w.name} class="ask" required {...field("name")} />
      <Select label={w.scheme} class="ask" among={LISTENING_SCHEMES.map((scheme) => [scheme, w[scheme]])} {...field("scheme")} />
      {!isPush && <Input label={w.address} class="ask" hint={hint} required {...field("address")} />}
    </Ask>
  );
}
