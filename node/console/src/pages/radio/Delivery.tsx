// How messages get in: tokens for those who post, passwords for brokers.
import { useState } from "preact/hooks";
import { current, useAnswer } from "../../api/answer";
import { api, because } from "../../api/client";
import type { Line } from "../../api/generated/admin_pb";
import { type CreateDeliveryTokenReply, type DeliveryToken, Radio } from "../../api/generated/radio_pb";
import { asked } from "../../browser/address";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Ask } from "../../parts/Ask";
import { Copied } from "../../parts/Copied";
import { Input, Select, useForm } from "../../parts/Field";
import { Head } from "../../parts/Head";
import { Brokers } from "./Brokers";
import { TOKENS } from "./example";
import { SourceFilter, sourceNames } from "./Filters";
import { w } from "./words";

const MESSAGE = '{"wmbus":"HEX","time":"2026-12-29T10:00:00Z","gateway":"roof","rssi":-70}';

const pushUrl = (): string => `${location.origin}/push`;

export function Delivery({ lines }: { lines: readonly Line[] }) {
  const line = asked("source", "");
  const listed = useAnswer((options) => api.radio.listDeliveryTokens({ line }, options), [line]);
  const [open, setOpen] = useState<"add" | DeliveryToken>();
  const [made, setMade] = useState<CreateDeliveryTokenReply>();
  const close = () => setOpen(undefined);
  const created = (reply: CreateDeliveryTokenReply) => {
    setMade(reply);
    listed.again();
  };
  const revoke = async ({ id }: DeliveryToken, reason: string) => {
    await api.radio.revokeDeliveryToken({ id }, because(reason));
    if (made?.about?.id === id) setMade(undefined);
    listed.again();
  };
  return (
    <>
      <Head title={w.delivery} answer={w.deliveryText(pushUrl())}>
        <SourceFilter lines={lines} />
        <Act call={Radio.method.createDeliveryToken} look="main" onClick={() => setOpen("add")}>
          {w.addToken}
        </Act>
      </Head>
      {made && <Made key={made.about?.id} made={made} onKept={() => setMade(undefined)} />}
      <div class="sec radio-narrow">
        <h2 class="h2">{w.tokens}</h2>
        <Answered of={current(listed)} example={TOKENS}>
          {({ tokens }) => (tokens.length > 0 ? <Table tokens={tokens} onRevoke={setOpen} /> : <p class="sub">{w.noTokens}</p>)}
        </Answered>
      </div>
      <Brokers lines={lines.filter(({ source }) => !line || source === line)} />
      {open === "add" && <Add sources={line ? [line] : sourceNames(lines)} onMade={created} onClose={close} />}
      {typeof open === "object" && (
        <Ask
          title={w.revokeTitle(open.name || open.id)}
          sub={w.revokeText}
          facts={[[w.source, open.line]]}
          leave={w.cancel}
          act={w.revokeAct}
          isRisky
          onAct={(reason) => revoke(open, reason)}
          onClose={close}
        />
      )}
    </>
  );
}

function Table({ tokens, onRevoke }: { tokens: readonly DeliveryToken[]; onRevoke: (token: DeliveryToken) => void }) {
  return (
    <div class="scroll">
      <table class="tbl">
        <thead>
          <tr>
            <th>{w.holder}</th>
            <th>{w.source}</th>
            <th class="wide">{w.created}</th>
            <th class="num">
              <span class="unseen">{w.revokeAct}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {tokens.map((token) => (
            <tr key={token.id}>
              <td>
                <span class="med">{token.name}</span>
                <div class="tiny faint">{token.id}</div>
              </td>
              <td class="radio-name">{token.line}</td>
              <td class="wide moment">{when(token.createdAt)}</td>
              <td class="num">
                <Act call={Radio.method.revokeDeliveryToken} look="bare" onClick={() => onRevoke(token)}>
                  {w.revoke}
                </Act>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Add({ sources, onMade, onClose }: { sources: readonly string[]; onMade: (made: CreateDeliveryTokenReply) => void; onClose: () => void }) {
  const [{ name, line }, field] = useForm({ name: "", line: sources[0] ?? "" });
  const make = (reason: string) => api.radio.createDeliveryToken({ line, name: name.trim() }, because(reason)).then(onMade);
  return (
    <Ask title={w.tokenTitle} sub={w.tokenText} leave={w.cancel} act={w.tokenAct} onAct={make} onClose={onClose}>
      <Input label={w.holder} class="ask" hint={w.holderHint} required {...field("name")} />
      <Select label={w.source} class="ask" among={sources} {...field("line")} />
    </Ask>
  );
}

function Made({ made: { token, about }, onKept }: { made: CreateDeliveryTokenReply; onKept: () => void }) {
  return (
    <div class="panel stack ask radio-narrow radio-made">
      <p class="med radio-name" role="status">
        {w.once(about?.name ?? "")}
      </p>
      <Labelled label={w.token} text={token} />
      <Labelled label={w.url} text={pushUrl()} />
      <p class="small dim">{w.waysText}</p>
      <Labelled label={w.example} text={`echo 'Authorization: Bearer ${token}' |\n  curl -H @- --data-binary @messages.txt '${pushUrl()}'`} />
      <p class="small dim">
        {w.bodyText} <code class="mono">{MESSAGE}</code>
      </p>
      <p class="small dim">{w.trustText}</p>
      <p>
        <button type="button" class="btn" onClick={onKept}>
          {w.kept}
        </button>
      </p>
    </div>
  );
}

function Labelled({ label, text }: { label: string; text: string }) {
  return (
    <div class="field">
      <span>{label}</span>
      <Copied text={text} />
    </div>
  );
}
