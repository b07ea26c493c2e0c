// The passwords with which lines log in at their MQTT brokers.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import type { Line } from "../../api/generated/admin_pb";
import { Radio } from "../../api/generated/radio_pb";
import { nameOf } from "../../api/sources";
import { at } from "../../browser/places";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { Input, useForm } from "../../parts/Field";
import { hasBrokerUser } from "./endpoints";
import { w } from "./words";

export function Brokers({ lines }: { lines: readonly Line[] }) {
  const [asked, ask] = useState<string>();
  const [saved, setSaved] = useState<{ line: string; isRemoved: boolean }>();
  const brokers = lines.filter((line) => line.spec?.endpoint.startsWith("mqtt"));
  if (brokers.length === 0) return null;
  return (
    <div class="sec radio-narrow">
      <h2 class="h2">{w.brokers}</h2>
      <table class="tbl stacked">
        <tbody>
          {brokers.map((line) => (
            <tr key={line.id}>
              <td>
                <a class="med link" href={at.line(nameOf(line))}>
                  {nameOf(line)}
                </a>
                <div class="tiny faint radio-name">{line.spec?.endpoint}</div>
              </td>
              <td class="num">
                {hasBrokerUser(line.spec?.endpoint ?? "") ? (
                  <Act call={Radio.method.setBrokerPassword} onClick={() => ask(nameOf(line))}>
                    {w.setPassword}
                  </Act>
                ) : (
                  <span class="faint">{w.noUser}</span>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <p class="small dim radio-said" role="status">
        {saved && (saved.isRemoved ? w.passwordRemoved : w.passwordSaved)(saved.line)}
      </p>
      {asked && <Password line={asked} onSaved={(isRemoved) => setSaved({ line: asked, isRemoved })} onClose={() => ask(undefined)} />}
    </div>
  );
}

function Password({ line, onSaved, onClose }: { line: string; onSaved: (isRemoved: boolean) => void; onClose: () => void }) {
  const [{ password }, field] = useForm({ password: "" });
  const save = (reason: string) => api.radio.setBrokerPassword({ line, password }, because(reason)).then(() => onSaved(!password));
  return (
    <Ask
      title={w.passwordTitle(line)}
      sub={w.passwordText}
      leave={w.cancel}
      act={password ? w.savePassword : w.removePassword}
      isRisky={!password}
      onAct={save}
      onClose={onClose}
    >
      <Input label={w.password} class="ask" kind="password" {...field("password")} />
    </Ask>
  );
}
