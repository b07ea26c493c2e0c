// The form of one section. Only the settings that somebody has touched are sent.
import { useState } from "preact/hooks";
import { api } from "../../api/client";
import { Settings as Service, type SettingSection } from "../../api/generated/settings_pb";
import { noted } from "../../api/session";
import { at } from "../../browser/places";
import { useUnsaved } from "../../browser/unsaved";
import { Act } from "../../parts/Act";
import { Field } from "../../parts/Field";
import { Head } from "../../parts/Head";
import { Change, type Preview, preview, type Request } from "./Change";
import { CERTIFICATES, isPort, titleOf } from "./groups";
import { type Edit, SettingField } from "./SettingField";
import { w } from "./words";

type Edits = Readonly<Record<string, Edit | undefined>>;

interface Props {
  section: SettingSection;
  etag: string;
  reload: () => void;
}

export function SectionForm({ section, etag, reload }: Props) {
  const [edits, setEdits] = useState<Edits>({});
  const [previewed, setPreviewed] = useState<Preview>();
  const [outcome, setOutcome] = useState<{ text: string; isGood: boolean }>();
  const isEdited = Object.values(edits).some((edit) => edit !== undefined);
  useUnsaved(isEdited);
  const ask = (request: Request) => preview(request, etag, reload).then(setPreviewed);
  const edit = (key: string, value?: Edit) => {
    setEdits((earlier) => ({ ...earlier, [key]: value }));
    setOutcome(undefined);
  };
  const saved = () => {
    setEdits({});
    setOutcome({ text: w.saved, isGood: true });
    reload();
  };
  const addCertificate = (input: HTMLInputElement) => {
    const file = input.files?.[0];
    if (!file) return;
    const asked = requestOf({ ...edits, [`${CERTIFICATES}./${file.name}`]: file }).then(ask);
    void asked.catch((error: unknown) => setOutcome({ text: noted(error).text, isGood: false })).finally(() => (input.value = ""));
  };
  const test = async () => {
    setOutcome({ text: w.testing, isGood: true });
    const { error } = await api.settings.test({ section: section.name }).finally(() => setOutcome(undefined));
    setOutcome({ text: error || w.works, isGood: !error });
  };
  return (
    <div class="configuration-form">
      <p class="small">
        <a href={at.configuration()}>{w.back}</a>
      </p>
      <Head title={titleOf(section)} answer={<span lang="en">{section.about}</span>} />
      {section.settings.map((setting) => (
        <SettingField key={setting.key} setting={setting} edit={edits[setting.key]} onEdit={(value) => edit(setting.key, value)} />
      ))}
      {section.name === CERTIFICATES && (
        <Field label={w.newCertificate} hint={w.newCertificateHint} class="configuration-acts">
          <input type="file" name="certificate" onChange={(event) => addCertificate(event.currentTarget)} />
        </Field>
      )}
      <div class="row wrap configuration-acts">
        <Act call={Service.method.change} look="main" hindrance={isEdited ? undefined : w.nothingEdited} onClick={async () => ask(await requestOf(edits))}>
          {w.save}
        </Act>
        {section.isTestable && (
          <Act call={Service.method.test} hindrance={isEdited ? w.saveFirst : undefined} onClick={test}>
            {w.test}
          </Act>
        )}
        {section.name !== CERTIFICATES && section.settings.some((setting) => setting.value) && (
          <Act call={Service.method.change} onClick={() => ask({ values: { [section.name]: "" } })}>
            {isPort(section) ? w.removePort : w.reset}
          </Act>
        )}
        {outcome && (
          <span class={outcome.isGood ? "small" : "small bad"} role={outcome.isGood ? "status" : "alert"}>
            {outcome.text}
          </span>
        )}
      </div>
      {previewed && <Change preview={previewed} onChanged={saved} onClose={() => setPreviewed(undefined)} />}
    </div>
  );
}

async function requestOf(edits: Edits): Promise<Request> {
  const values: Record<string, string> = {};
  const files: Record<string, Uint8Array> = {};
  for (const [key, edit] of Object.entries(edits)) {
    if (typeof edit === "string") values[key] = edit;
    else if (edit instanceof File) files[key] = await edit.bytes();
    else if (edit) files[key] = new TextEncoder().encode(edit.secret);
  }
  return { values, files };
}
