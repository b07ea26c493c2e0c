// Registers a sender as the cluster suggests it. A dialog asks only for what is lacking: a profile, or another name.
import { useRef, useState } from "preact/hooks";
import { api, because } from "../../api/client";
import type { MeterSpec } from "../../api/generated/admin_pb";
import type { HeardSender } from "../../api/generated/radio_pb";
import { noted } from "../../api/session";
import { Ask } from "../../parts/Ask";
import { Input, useForm } from "../../parts/Field";
import { useImportOne } from "../../parts/importOne";
import { ProfileField } from "../../parts/ProfileField";
import { w } from "./words";

export const needsProfile = ({ dialect, suggestion }: HeardSender): boolean => dialect === "lorawan" && !suggestion?.profile;

interface Asked {
  spec: MeterSpec;
  /** Why one click did not do. */
  refusal?: string;
}

/** The dialog belongs to the page: a row may leave the list while it is open. */
export function useRegister(onRegistered: (meter: string) => void) {
  const check = useImportOne();
  const [asked, ask] = useState<Asked>();
  // Until the list has followed, the second half of a double click still finds the button.
  const clicked = useRef(new WeakSet<HeardSender>());
  const save = async (spec: MeterSpec, reason = "") => {
    const send = (options: object) => api.meters.import({ meters: [spec], options }, because(reason));
    await (await check({ name: spec.name, isNew: true, send }))();
    onRegistered(spec.name);
  };
  const register = (sender: HeardSender) => {
    const spec = sender.suggestion;
    if (!spec || clicked.current.has(sender)) return;
    if (needsProfile(sender)) return ask({ spec });
    clicked.current.add(sender);
    save(spec).catch((error: unknown) => {
      clicked.current.delete(sender);
      ask({ spec, refusal: noted(error).text });
    });
  };
  return { register, dialog: asked && <Form {...asked} onSave={save} onClose={() => ask(undefined)} /> };
}

function Form({ spec, refusal, onSave, onClose }: Asked & { onSave: (spec: MeterSpec, reason: string) => Promise<void>; onClose: () => void }) {
  const [form, field] = useForm({ name: spec.name, profile: spec.profile });
  const save = (reason: string) => onSave({ ...spec, name: form.name.trim(), profile: form.profile }, reason);
  return (
    <Ask title={w.registerTitle(spec.address)} sub={refusal ?? w.profileText} leave={w.cancel} act={w.register} onAct={save} onClose={onClose}>
      <div class="fields ask">
        <Input label={w.name} hint={w.nameHint} required {...field("name")} />
        <ProfileField dialect={spec.dialect} {...field("profile")} />
      </div>
    </Ask>
  );
}
