// One user: what it may do, and with which tokens it does.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { Access, type Token, type User } from "../../api/generated/admin_pb";
import { roleName } from "../../api/rights";
import { go } from "../../browser/address";
import { at } from "../../browser/places";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { Facts } from "../../parts/Facts";
import { UserTokens } from "../../parts/UserTokens";
import { EditUser } from "./EditUser";
import { w } from "./words";

interface Props {
  user: User;
  tokens: readonly Token[];
  onChanged: () => void;
}

export function UserPanel({ user, tokens, onChanged }: Props) {
  const [open, setOpen] = useState<"edit" | "remove">();
  const { name } = user;
  const remove = async (reason: string) => {
    await api.access.removeUser({ name }, because(reason));
    go(at.users(), true);
    onChanged();
  };
  return (
    <aside>
      <a class="back link small" href={at.users()}>
        {w.back}
      </a>
      <div class="panel">
        <h2 class="h2">{name}</h2>
        <Facts
          of={[
            [w.role, roleName(user.role)],
            [w.area, user.area ? <span class="mono">{user.area}</span> : w.everything],
            [w.password, user.hasPassword ? w.yes : w.no],
            [w.since, when(user.createdAt)],
          ]}
        />
        <div class="row wrap acts">
          <Act call={Access.method.setUser} onClick={() => setOpen("edit")}>
            {w.edit}
          </Act>
          <Act call={Access.method.removeUser} look="bare" onClick={() => setOpen("remove")}>
            {w.remove}
          </Act>
        </div>
      </div>
      <UserTokens user={name} tokens={tokens} onChanged={onChanged} />
      <p class="small faint more">
        <a class="link" href={at.nodes()}>
          {w.newNodes}
        </a>
      </p>
      {open === "edit" && <EditUser user={user} onClose={() => setOpen(undefined)} onSaved={onChanged} />}
      {open === "remove" && (
        <Ask
          title={w.removeTitle(name)}
          sub={w.removeText}
          leave={w.leave}
          act={w.removeAct(name)}
          isRisky
          onAct={remove}
          onClose={() => setOpen(undefined)}
        />
      )}
    </aside>
  );
}
