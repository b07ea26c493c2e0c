import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import type { AddOutletReply, Outlet } from "../../api/generated/admin_pb";
import { useIfMatch } from "../../api/ifMatch";
import { Ask } from "../../parts/Ask";
import { Input, Select, useForm } from "../../parts/Field";
import { PlacePicker } from "../../parts/PlacePicker";
import { ValueInput } from "../../parts/ValueInput";
import { w } from "./words";

interface Props {
  /** undefined: a new one. */
  outlet?: Outlet;
  onSaved: (added?: AddOutletReply) => void;
  onClose: () => void;
}

export function EditOutlet({ outlet, onSaved, onClose }: Props) {
  const [form, field] = useForm({
    name: "",
    url: "",
    secret: "",
    headers: "",
    selector: outlet?.selector ?? "",
    authority_file: outlet?.authorityFile ?? "",
    interval_s: outlet ? String(outlet.intervalS) : "",
    start: "now",
  });
  const [homeAssistant, setHomeAssistant] = useState(outlet?.homeAssistant ?? false);
  const unchanged = useIfMatch(outlet?.etag);
  const url = (form.url.trim() || outlet?.receiver || "").toLowerCase();
  const isBroker = url.startsWith("mqtt");
  const isWebhook = url.startsWith("http");
  const save = async (reason: string) => {
    const settings = {
      url: form.url.trim() || undefined,
      secret: form.secret || undefined,
      headers: (isWebhook && form.headers) || undefined,
      selector: form.selector.trim(),
      authorityFile: form.authority_file.trim(),
      intervalS: form.interval_s ? Number(form.interval_s) : undefined,
      homeAssistant: isBroker && homeAssistant,
    };
    if (!outlet) return onSaved(await api.outlets.add({ name: form.name.trim(), settings, start: form.start }, because(reason)));
    await api.outlets.change({ name: outlet.name, settings }, unchanged(reason));
    onSaved();
  };
  const keyHint = outlet ? w.stays : w.generated;
  const secretHint = isBroker ? outlet && w.staysWithBroker : keyHint;
  const starts = [
    ["now", w.now],
    ["oldest", w.oldest],
  ] as const;
  return (
    <Ask
      title={outlet ? w.changeTitle(outlet.name) : w.addTitle}
      sub={outlet && w.changeText}
      leave={w.cancel}
      act={outlet ? w.save : w.addAct}
      onAct={save}
      onClose={onClose}
    >
      {!outlet && <Input label={w.name} class="ask" hint={w.nameHint} required {...field("name")} />}
      <Input label={w.url} class="ask" kind="key" hint={outlet ? w.stays : w.urlHint} placeholder={outlet?.receiver} required={!outlet} {...field("url")} />
      {(isWebhook || isBroker) && <Input label={isBroker ? w.password : w.key} class="ask" kind="password" hint={secretHint} {...field("secret")} />}
      {isWebhook && (
        <Input label={w.header} class="ask" kind="password" hint={w.headerHint} placeholder={outlet?.headerNames.join(", ")} {...field("headers")} />
      )}
      {/^(https|mqtts):/.test(url) && <Input label={w.authority} class="ask" hint={w.authorityHint} {...field("authority_file")} />}
      <PlacePicker label={w.selector} class="ask" {...field("selector")} />
      {isBroker && (
        <label class="row ask">
          <input type="checkbox" name="home_assistant" checked={homeAssistant} onChange={(event) => setHomeAssistant(event.currentTarget.checked)} />
          {w.homeAssistant}
        </label>
      )}
      <ValueInput kind="whole" label={w.interval} class="ask" hint={w.intervalHint} {...field("interval_s")} />
      {!outlet && <Select label={w.start} class="ask" among={starts} {...field("start")} />}
    </Ask>
  );
}
