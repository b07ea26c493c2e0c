import { useState } from "preact/hooks";
import { api } from "../../api/client";
import type { User } from "../../api/generated/admin_pb";
import { useIfMatch } from "../../api/ifMatch";
import { Ask } from "../../parts/Ask";
import { PlacePicker } from "../../parts/PlacePicker";
import { w } from "./words";

const ROLES = ["viewer", "clerk", "operator", "engineer", "admin", "readings", "metrics"] as const;

interface Props {
  /** undefined: a new one. */
  user?: User;
  onClose: () => void;
  onSaved: () => void;
}

export function EditUser({ user: known, onClose, onSaved }: Props) {
  const [user, change] = useState({ name: known?.name ?? "", role: known?.role ?? "viewer", area: known?.area ?? "", password: "" });
  const unchanged = useIfMatch(known?.etag);
  const set = (part: Partial<typeof user>) => change({ ...user, ...part });
  // An admin could change an area, and so has none.
  const area = user.role === "admin" ? "" : user.area.trim();
  const save = async (reason: string) => {
    await api.access.setUser({ ...user, area, password: user.password || undefined }, unchanged(reason));
    onSaved();
  };
  return (
    <Ask title={known ? w.editTitle(known.name) : w.add} leave={w.leave} act={w.save} onAct={save} onClose={onClose}>
      {!known && (
        <label class="field ask">
          <span>{w.name}</span>
          <input class="in" required data-first value={user.name} onInput={(event) => set({ name: event.currentTarget.value })} />
        </label>
      )}
      <label class="field ask">
        <span>{w.role}</span>
        <select class="in" value={user.role} onChange={(event) => set({ role: event.currentTarget.value })}>
          {ROLES.map((role) => (
            <option key={role} value={role}>
              {w[role]}
            </option>
          ))}
        </select>
      </label>
      {user.role !== "admin" && <PlacePicker label={w.areaHint} class="ask" name="area" value={user.area} onValue={(area) => set({ area })} />}
      <Password isNew={!known} value={user.password} onChange={(password) => set({ password })} />
    </Ask>
  );
}

/** It is readable: whoever writes it here has to tell it to somebody. */
function Password({ isNew, value, onChange }: { isNew: boolean; value: string; onChange: (password: string) => void }) {
  return (
    <div class="ask">
      <div class="row user-password">
        <label class="field">
          <span>{isNew ? w.firstPassword : w.newPassword}</span>
          <input class="in mono" autocomplete="off" value={value} onInput={(event) => onChange(event.currentTarget.value)} />
        </label>
        <button type="button" class="btn" onClick={() => onChange(suggestion())}>
          {w.suggest}
        </button>
      </div>
      {!isNew && value && <small class="tiny faint">{w.ends}</small>}
    </div>
  );
}

/** Without signs that look alike. */
const SIGNS = "abcdefghkmnpqrstuvwxyz23456789";
const GROUPS = 4;
const GROUP_SIGNS = 4;

function suggestion(): string {
  const sign = () => {
    // Above this, the first signs would come more often than the others.
    const limit = 256 - (256 % SIGNS.length);
    let byte = 256;
    while (byte >= limit) byte = crypto.getRandomValues(new Uint8Array(1))[0]!;
    return SIGNS[byte % SIGNS.length];
  };
  const group = () => Array.from({ length: GROUP_SIGNS }, sign).join("");
  return Array.from({ length: GROUPS }, group).join("-");
}
