// Edits a meter profile, which the cluster checks. Nothing is stored.
import { useRef } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Meters } from "../../api/generated/admin_pb";
import { Act } from "../../parts/Act";
import { saveFile } from "../../parts/csvFile";
import { Field, Select } from "../../parts/Field";
import { Head } from "../../parts/Head";
import { Checked } from "./Checked";
import { check, draft, edit, open, startFrom } from "./draft";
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
  const all = useAnswer((options) => api.meters.listProfiles({}, options), []).value?.profiles ?? [];
  const { known, text, telegram, reply, isEdited, failure } = draft.value;
  const picker = useRef<HTMLInputElement>(null);
  const editor = useRef<HTMLTextAreaElement>(null);
  const chosen = ({ currentTarget: input }: Event & { currentTarget: HTMLInputElement }) => {
    const file = input.files?.[0];
    // The same file can be chosen again after it was changed.
    input.value = "";
    if (file) open(file);
  };
  const among = all.map(({ name, description }) => [name, description ? `${name} · ${description}` : name] as const);
  const save = () => saveFile(`${reply?.name || "profile"}.toml`, [text], "application/toml");
  return (
    <>
      <Head title={w.title} answer={w.about} acts={[Meters.method.checkProfile]} />
      <div class="trial">
        <div>
          <div class="row wrap profiles-source">
            <Select label={w.startFrom} name="known" value={known} onValue={startFrom} among={[["", w.choose], ...among]} />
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
            <button type="button" class="btn" disabled={!text} onClick={save}>
              {w.save}
            </button>
          </div>
        </div>
        <div class="profiles-result" aria-live="polite">
          {failure && (
            <p class="bad" role="alert">
              {failure}
            </p>
          )}
          {reply && isEdited && <p class="small warn">{w.edited}</p>}
          {reply && <Checked reply={reply} onLine={(line) => editor.current && selectLine(editor.current, line)} />}
        </div>
      </div>
    </>
  );
}
