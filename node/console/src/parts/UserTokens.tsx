// The tokens and logins of one user. A new token is shown once, until somebody says that he has kept it.
import { useState } from "preact/hooks";
import { api, because } from "../api/client";
import { Access, type CreateTokenReply, type Token } from "../api/generated/admin_pb";
import { when } from "../format/time";
import { words } from "../language/words";
import { Act } from "./Act";
import { Ask } from "./Ask";
import { Copied } from "./Copied";
import "./userTokens.css";

const w = words({
  title: ["Tokens and logins", "令牌与登录", "Tokens und Anmeldungen"],
  none: [
    "None. A program needs a token in place of a password.",
    "无。程序使用令牌代替密码。",
    "Keine. Ein Programm braucht ein Token statt eines Passworts.",
  ],
  add: ["New token…", "新建令牌…", "Neues Token…"],
  addTitle: (user: string) => [`New token for ${user}`, `为 ${user} 新建令牌`, `Neues Token für ${user}`],
  addText: (user: string) => [
    `Anyone who holds it has the permissions of ${user}.`,
    `持有者拥有与 ${user} 相同的权限。`,
    `Wer es hat, hat die Rechte von ${user}.`,
  ],
  addAct: ["Create", "创建", "Erstellen"],
  what: ["Purpose", "用途", "Zweck"],
  validFor: ["Valid for", "有效期", "Gültig für"],
  quarter: ["90 days", "90 天", "90 Tage"],
  year: ["1 year", "1 年", "1 Jahr"],
  more: (count: number) => [`Show ${count} more`, `显示其余 ${count} 项`, `${count} weitere zeigen`],
  always: ["no expiry", "长期有效", "unbefristet"],
  once: [
    "Save this token now: it is not shown again.",
    "请立即保存此令牌，之后不再显示。",
    "Sichern Sie dieses Token jetzt: Es wird nicht noch einmal gezeigt.",
  ],
  use: ["Programs send it with each request:", "程序在每个请求中发送：", "Programme senden es mit jeder Anfrage:"],
  kept: ["I have saved it", "已保存", "Ich habe es gesichert"],
  login: ["Login", "登录", "Anmeldung"],
  valid: (since: string, until?: string) => [
    until ? `since ${since}, until ${until}` : `since ${since}, no expiry`,
    until ? `${since} 创建，${until} 到期` : `${since} 创建，长期有效`,
    until ? `seit ${since}, bis ${until}` : `seit ${since}, unbefristet`,
  ],
  remove: ["Remove…", "删除…", "Entfernen…"],
  removeTitle: (what: string) => [`Remove “${what}”?`, `删除“${what}”？`, `„${what}“ entfernen?`],
  endTitle: ["End this login?", "结束此登录？", "Diese Anmeldung beenden?"],
  removeText: ["It stops working within a second.", "使用者将在一秒内被拒绝。", "Der Zugang endet binnen einer Sekunde."],
  removeAct: ["Remove", "删除", "Entfernen"],
  all: ["Remove all…", "全部删除…", "Alle entfernen…"],
  allTitle: (user: string) => [
    `Remove all tokens and logins of ${user}?`,
    `删除 ${user} 的全部令牌与登录？`,
    `Alle Tokens und Anmeldungen von ${user} entfernen?`,
  ],
  allText: [
    "For a stolen computer: people log in again, programs need new tokens.",
    "适用于电脑丢失：需重新登录，程序需要新令牌。",
    "Für einen gestohlenen Rechner: Personen melden sich neu an, Programme brauchen neue Tokens.",
  ],
  allAct: ["Remove all", "全部删除", "Alle entfernen"],
  leave: ["Cancel", "保持不变", "Abbrechen"],
});

const DAY_MS = 86_400_000;
/** Old logins end by themselves: only the newest ones are shown at first. */
const FIRST = 6;

interface Props {
  user: string;
  tokens: readonly Token[];
  onChanged: () => void;
}

export function UserTokens({ user, tokens, onChanged }: Props) {
  const [asked, ask] = useState<"add" | "all" | Token>();
  const [made, setMade] = useState<CreateTokenReply>();
  const own = tokens.filter((token) => token.user === user);
  const sorted = own.sort((a, b) => Number(a.isLogin) - Number(b.isLogin) || b.createdAt - a.createdAt);
  const close = () => ask(undefined);
  return (
    <div class="panel">
      <div class="between">
        <h2 class="h2">{w.title}</h2>
        <Act call={Access.method.createToken} onClick={() => ask("add")}>
          {w.add}
        </Act>
      </div>
      {made && <Made token={made.token} onKept={() => setMade(undefined)} />}
      {sorted.length ? <List tokens={sorted} onRemove={ask} /> : <p class="small dim">{w.none}</p>}
      {sorted.length > 1 && (
        <div class="acts">
          <Act call={Access.method.removeToken} look="bare" onClick={() => ask("all")}>
            {w.all}
          </Act>
        </div>
      )}
      {asked === "add" && <Add user={user} onMade={setMade} onClose={close} onChanged={onChanged} />}
      {asked && asked !== "add" && <Remove user={user} what={asked} onClose={close} onChanged={onChanged} />}
    </div>
  );
}

function List({ tokens, onRemove }: { tokens: readonly Token[]; onRemove: (token: Token) => void }) {
  const [isWhole, showAll] = useState(false);
  const shown = isWhole ? tokens : tokens.slice(0, FIRST);
  return (
    <div class="scroll">
      <table class="tbl">
        <thead>
          <tr>
            <th>{w.what}</th>
            <th class="num">
              <span class="unseen">{w.removeAct}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {shown.map((token) => (
            <tr key={token.id}>
              <td>
                {token.isLogin ? <span class="dim">{w.login}</span> : <span class="med">{token.name || token.id}</span>}
                <div class="tiny faint">{w.valid(when(token.createdAt), token.expiresAt ? when(token.expiresAt) : undefined)}</div>
              </td>
              <td class="num">
                <Act call={Access.method.removeToken} look="bare" onClick={() => onRemove(token)}>
                  {w.remove}
                </Act>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {shown.length < tokens.length && (
        <button class="btn bare" onClick={() => showAll(true)}>
          {w.more(tokens.length - shown.length)}
        </button>
      )}
    </div>
  );
}

function Made({ token, onKept }: { token: string; onKept: () => void }) {
  return (
    <div class="stack made-token" role="status">
      <p class="med">{w.once}</p>
      <Copied text={token} />
      <p class="small dim">
        {w.use} <code class="mono">authorization: Bearer TOKEN</code>
      </p>
      <p>
        <button class="btn" onClick={onKept}>
          {w.kept}
        </button>
      </p>
    </div>
  );
}

interface DialogProps {
  user: string;
  onClose: () => void;
  onChanged: () => void;
}

function Add({ user, onMade, onClose, onChanged }: DialogProps & { onMade: (made: CreateTokenReply) => void }) {
  const [name, setName] = useState("");
  const [days, setDays] = useState(365);
  const make = async (reason: string) => {
    onMade(await api.access.createToken({ user, name, validMs: days * DAY_MS }, because(reason)));
    onChanged();
  };
  return (
    <Ask title={w.addTitle(user)} sub={w.addText(user)} leave={w.leave} act={w.addAct} onAct={make} onClose={onClose}>
      <div class="fields ask">
        <label class="field">
          <span>{w.what}</span>
          <input class="in" required data-first placeholder="prometheus" value={name} onInput={(event) => setName(event.currentTarget.value)} />
        </label>
        <label class="field">
          <span>{w.validFor}</span>
          <select class="in" value={days} onChange={(event) => setDays(Number(event.currentTarget.value))}>
            <option value={90}>{w.quarter}</option>
            <option value={365}>{w.year}</option>
            <option value={0}>{w.always}</option>
          </select>
        </label>
      </div>
    </Ask>
  );
}

function Remove({ user, what, onClose, onChanged }: DialogProps & { what: "all" | Token }) {
  const isAll = what === "all";
  const title = isAll ? w.allTitle(user) : what.isLogin ? w.endTitle : w.removeTitle(what.name || what.id);
  const remove = async (reason: string) => {
    await api.access.removeToken(isAll ? { user } : { id: what.id }, because(reason));
    onChanged();
  };
  return (
    <Ask
      title={title}
      sub={isAll ? w.allText : w.removeText}
      leave={w.leave}
      act={isAll ? w.allAct : w.removeAct}
      isRisky
      onAct={remove}
      onClose={onClose}
    />
  );
}
