// A supplier's keys: first what the file holds, then the button.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import type { AddKeysReply } from "../../api/generated/radio_pb";
import { number } from "../../format/number";
import { Ask, STAY } from "../../parts/Ask";
import { Facts } from "../../parts/Facts";
import { Field, Input, useForm } from "../../parts/Field";
import { w } from "./words";

/** The cluster takes no longer request, and could not say why. */
const MOST_MIB = 32;

interface Checked {
  file: File;
  bytes: Uint8Array;
  password: string;
  counts: AddKeysReply;
}

export function KeyFile({ onAdded, onClose }: { onAdded: (keys: number) => void; onClose: () => void }) {
  const [file, setFile] = useState<File>();
  const [{ password }, field] = useForm({ password: "" });
  const [last, setChecked] = useState<Checked>();
  const checked = last?.file === file && last?.password === password ? last : undefined;
  const check = async () => {
    if (!file) return STAY;
    if (file.size > MOST_MIB << 20) throw new Error(w.tooLarge(file.name, MOST_MIB));
    const bytes = new Uint8Array(await file.arrayBuffer());
    setChecked({ file, bytes, password, counts: await api.radio.addKeys({ file: bytes, password, dryRun: true }) });
    return STAY;
  };
  const add = async (reason: string) => {
    if (checked?.counts.added) onAdded((await api.radio.addKeys({ file: checked.bytes, password }, because(reason))).added);
  };
  const act = checked ? (checked.counts.added ? w.addKeys(checked.counts.added) : w.close) : w.check;
  return (
    <Ask title={w.uploadTitle} sub={w.uploadText} leave={w.cancel} act={act} onAct={checked ? add : check} onClose={onClose}>
      <Field label={w.file} class="ask">
        <input class="radio-file" type="file" name="file" required data-first onChange={(event) => setFile(event.currentTarget.files?.[0])} />
      </Field>
      <Input label={w.filePassword} class="ask" kind="password" {...field("password")} />
      <div role="status">
        {checked && (
          <Facts
            class="ask"
            of={[
              [w.newKeys, number(checked.counts.added)],
              [w.knownKeys, number(checked.counts.unchanged)],
              [w.withoutKey, number(checked.counts.rowsWithoutKey)],
            ]}
          />
        )}
      </div>
    </Ask>
  );
}
