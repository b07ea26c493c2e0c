// Shows what a change of a profile would do to its meters, makes it, and offers to decode their past again.
import { useState } from "preact/hooks";
import { api } from "../../api/client";
import type { ProfileChange, ProfileEffect } from "../../api/generated/profiles_pb";
import { ifMatch } from "../../api/ifMatch";
import { number } from "../../format/number";
import { Ask, STAY } from "../../parts/Ask";
import { RedecodeProfile } from "../../parts/Redecode";
import { Differences } from "./Differences";
import { w } from "./words";

/** A change with its dry run. Without a `file`, the profile is removed. */
export interface Preview {
  change: ProfileChange;
  file?: Uint8Array;
}

/** `opened` is the profile that the text was taken from: a colleague's change since then refuses it. */
export async function previewAdd(text: string, opened?: { name: string; etag: string }): Promise<Preview> {
  const file = new TextEncoder().encode(text);
  const change = await api.profiles.add({ file, dryRun: true });
  return { file, change: change.name === opened?.name ? { ...change, etag: opened.etag } : change };
}

export const previewRemoval = async (profile: string): Promise<Preview> => ({ change: await api.profiles.remove({ profile, dryRun: true }) });

interface Props {
  preview: Preview;
  onChanged: (name: string) => void;
  onClose: () => void;
}

export function Change({ preview: { change, file }, onChanged, onClose }: Props) {
  const [isDone, setDone] = useState(false);
  const { name, version, versionBefore, effect } = change;
  if (isDone) return <RedecodeProfile name={name} warning={change.dialect === "modbus" ? w.modbusWarning : undefined} onClose={onClose} />;
  const act = async (reason: string) => {
    const options = ifMatch(change.etag, reason);
    await (file ? api.profiles.add({ file }, options) : api.profiles.remove({ profile: name }, options));
    onChanged(name);
    if (!effect?.meters) return undefined;
    setDone(true);
    return STAY;
  };
  const before = versionBefore ? w.version(versionBefore) : change.hasBuiltin ? w.builtIn : undefined;
  const after = change.hasBuiltin ? w.builtInAgain : w.versionsKept;
  return (
    <Ask
      title={file ? w.addTitle(name, version) : w.removeTitle(name)}
      sub={file ? w.addText : after}
      facts={[file && before ? [w.replaces, before] : undefined, ...(effect ? effectFacts(effect) : [])]}
      leave={w.cancel}
      act={file ? w.add : w.remove}
      isRisky={!file || Boolean(effect?.changed || effect?.undecodable)}
      onAct={act}
      onClose={onClose}
    >
      {effect && <Unexamined effect={effect} />}
      {effect && <Differences examples={effect.examples} />}
    </Ask>
  );
}

const effectFacts = ({ meters, changed, undecodable }: ProfileEffect) =>
  [
    [w.meters, number(meters)],
    [w.changed, number(changed)],
    [w.undecodable, number(undecodable)],
  ] as const;

export function Unexamined({ effect }: { effect: ProfileEffect }) {
  return effect.unexamined > 0 ? <p class="warn ask">{w.unexamined(effect.unexamined, effect.unexaminedReason)}</p> : null;
}
