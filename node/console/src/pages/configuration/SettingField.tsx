// The field of one setting, by the kind that the cluster declares for it.
import type { Setting } from "../../api/generated/settings_pb";
import { Field, Input, Select } from "../../parts/Field";
import { nameOf } from "./groups";
import { w } from "./words";

/** A new value, of which an empty text unsets the setting. */
export type Edit = string | File | { secret: string };

interface Props {
  setting: Setting;
  edit?: Edit;
  /** Without an edit, the setting stays as it is. */
  onEdit: (edit?: Edit) => void;
}

export function SettingField(props: Props) {
  const { setting, edit, onEdit } = props;
  return (
    <div class="configuration-setting">
      <div>
        <Control {...props} />
        {setting.isHidden && (
          <label class="row small">
            <input type="checkbox" checked={edit === ""} onChange={(event) => onEdit(event.currentTarget.checked ? "" : undefined)} />
            {w.unset}
          </label>
        )}
      </div>
      <div class="small" lang="en">
        <p>{setting.about.split("`").map((text, index) => (index % 2 ? <code key={text}>{text}</code> : text))}</p>
        {setting.conflict && <p class="bad">{setting.conflict}</p>}
      </div>
    </div>
  );
}

function Control({ setting, edit, onEdit }: Props) {
  const { key, kind, isHidden } = setting;
  const named = { label: nameOf(key), name: nameOf(key) };
  const hint = isHidden ? w.hidden : undefined;
  if (kind === "file") {
    return (
      <Field label={named.label} hint={hint}>
        <input type="file" name={named.name} onChange={(event) => onEdit(event.currentTarget.files?.[0])} />
      </Field>
    );
  }
  if (kind === "secret") {
    const typed = typeof edit === "object" && "secret" in edit ? edit.secret : "";
    return (
      <Input {...named} kind="password" hint={hint} placeholder={w.typeSecret} value={typed} onValue={(secret) => onEdit(secret ? { secret } : undefined)} />
    );
  }
  const shown = isHidden ? "" : setting.value;
  const bound = { ...named, value: typeof edit === "string" ? edit : shown, onValue: (value: string) => onEdit(value === shown ? undefined : value) };
  const choices = kind === "switch" ? ["true", "false"] : setting.choices;
  if (choices.length > 0) return <Select {...bound} among={[["", setting.default ? w.byDefault(setting.default) : ""], ...choices]} />;
  return <Input {...bound} kind="key" hint={hint} placeholder={isHidden ? setting.value : setting.default} />;
}
