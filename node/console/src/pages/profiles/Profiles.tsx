// Edits a meter profile, which the cluster checks and puts in force.
import { useRef, useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Meters } from "../../api/generated/admin_pb";
import { Profiles as ProfileCalls } from "../../api/generated/profiles_pb";
import { Act } from "../../parts/Act";
import { saveFile } from "../../parts/csvFile";
import { Field, Select } from "../../parts/Field";
import { Head } from "../../parts/Head";
import { Change, type Preview, previewAdd } from "./Change";
import { Checked } from "./Checked";
import { check, draft, edit, noteChanged, open, startFrom } from "./draft";
import { Own } from "./Own";
import { w } from "./words";
import "../../parts/trial.css";
import "./profiles.css";

const CODE = { class: "in mono", spellcheck: false, autocapitalize: "off" } as const;

function selectLine(editor: HTMLTextAreaElement, line: number): void {
  const lines = editor.value.split("\n");
  const end = lines.slice(0, line).join("\n").length;
  editor.focus();
  editor.setSelectionRange(end - (lines[line - 1]?.length ?? 0), end);
  editor.scrollTop = (editor.scrollHeight * line) / lines.length - editor.clientHeight / 2;
}

export function Profiles() {
  const listed = useAnswer((options) => api.meters.listProfiles({}, options), []);
  const all = listed.value?.profiles ?? [];
  const [preview, setPreview] = useState<Preview>();
  const [saved, setSaved] = useState<{ text: string; change: Preview["change"] }>();
  const { known, opened, text, telegram, reply, isEdited, failure } = draft.value;
  const picker = useRef<HTMLInputElement>(null);
  const editor = useRef<HTMLTextAreaElement>(null);
  const chosen = ({ currentTarget: input }: Event & { currentTarget: HTMLInputElement }) => {
    const file = input.files?.[0];
    // The same file can be chosen again after it was changed.
    input.value = "";
    if (file) open(file);
  };
  const among = all.map(({ name, description }) => [name, description ? `${name} · ${description}` : name] as const);
  const save = async () => {
    const next = await previewAdd(text, opened);
    if (next.change.isUnchanged) setSaved({ text, change: next.change });
    else setPreview(next);
  };
  const changed = (name: string) => {
    noteChanged(name);
    setSaved(preview?.file && { text: new TextDecoder().decode(preview.file), change: preview.change });
    listed.again();
  };
  const download = () => saveFile(`${reply?.name || "profile"}.toml`, [text], "application/toml");
  return (
    <>
      <Head title={w.title} answer={w.about} acts={[Meters.method.checkProfile]} />
      <div class="trial">
        <div>
          <div class="row wrap profiles-source">
            <Select label={w.startFrom} name="known" value={known} onValue={(name) => startFrom(name)} among={[["", w.choose], ...among]} />
            <input ref={picker} type="file" accept=".toml,.txt" hidden onChange={chosen} />
            <Act call={Meters.method.checkProfile} onClick={() => picker.current?.click()}>
              {w.open}
            </Act>
          </div>
          <Field label={w.text}>
            <textarea
              {...CODE}
              ref={editor}
              name="profile"
              rows={16}
              wrap="off"
              value={text}
              onInput={(event) => edit({ text: event.currentTarget.value, known: "" })}
            />
          </Field>
          <Field label={w.telegram} hint={w.telegramHint}>
            <textarea {...CODE} name="telegram" rows={2} value={telegram} onInput={(event) => edit({ telegram: event.currentTarget.value })} />
          </Field>
          <div class="row wrap">
            <Act call={Meters.method.checkProfile} look="main" hindrance={text ? undefined : w.empty} onClick={check}>
              {w.check}
            </Act>
            <Act call={ProfileCalls.method.add} hindrance={text ? undefined : w.empty} onClick={save}>
              {w.save}
            </Act>
            <button type="button" class="btn" disabled={!text} onClick={download}>
              {w.download}
            </button>
          </div>
        </div>
        <div class="profiles-result" aria-live="polite">
          {failure && (
            <p class="bad" role="alert">
              {failure}
            </p>
          )}
          {saved?.text === text && <p role="status">{w.inForce(saved.change.name, saved.change.version)}</p>}
          {reply && isEdited && <p class="small warn">{w.edited}</p>}
          {reply && <Checked reply={reply} onLine={(line) => editor.current && selectLine(editor.current, line)} />}
        </div>
      </div>
      <Own own={listed.value?.own ?? []} onPreview={setPreview} />
      {preview && <Change preview={preview} onChanged={changed} onClose={() => setPreview(undefined)} />}
    </>
  );
}
