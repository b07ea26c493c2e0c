// Which gateways hear a radio meter, and whether its key fits.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { type HeardSender, Radio } from "../../api/generated/radio_pb";
import { at } from "../../browser/places";
import { ago } from "../../format/time";
import { Act } from "../../parts/Act";
import { Facts } from "../../parts/Facts";
import { AddKey } from "../../parts/radio/AddKey";
import { gatewayName, Outcome, Strength } from "../../parts/radio/Heard";
import { lacksKey } from "../../parts/radio/outcomes";
import { w as shared } from "../../parts/radio/words";
import { w } from "./words";

const EVERY_MS = 10_000;

export function RadioPanel({ meter, source }: { meter: string; source: string }) {
  const { value, failure, again } = useAnswer((options) => api.radio.listHeard({ meter }, options), [meter], EVERY_MS);
  const [isAsking, ask] = useState(false);
  const [isSaved, setSaved] = useState(false);
  const added = () => {
    setSaved(true);
    again();
  };
  const sender = value?.senders[0];
  return (
    <div class="panel reception">
      <div class="between">
        <h2 class="h2">{w.reception}</h2>
        <a class="link small" href={at.radio({ source })}>
          {w.allHeard}
        </a>
      </div>
      {sender ? <Reception sender={sender} /> : <p class="small dim">{failure?.text ?? (value && !value.silentNodes.length && w.notHeard)}</p>}
      {Boolean(value?.silentNodes.length) && <p class="small warn next">{w.silentNodes}</p>}
      {sender && lacksKey(sender) && (
        <div class="acts stack">
          {isSaved && (
            <p class="small dim" role="status">
              {shared.saved(sender.serialNumber)}
            </p>
          )}
          <Act call={Radio.method.addKeys} look="main" onClick={() => ask(true)}>
            {shared.addKey}
          </Act>
        </div>
      )}
      {isAsking && sender && <AddKey sender={sender} onAdded={added} onClose={() => ask(false)} />}
    </div>
  );
}

function Reception({ sender }: { sender: HeardSender }) {
  return (
    <>
      <Facts
        of={[
          [w.lastHeard, ago(sender.lastHeard)],
          [w.lastMessage, <Outcome key="outcome" of={sender} />],
        ]}
      />
      {sender.gateways.length > 0 && (
        <table class="tbl next">
          <thead>
            <tr>
              <th>{w.gateway}</th>
              <th class="num">{w.signal}</th>
            </tr>
          </thead>
          <tbody>
            {sender.gateways.map((signal) => (
              <tr key={signal.gateway}>
                <td>
                  <span class="med">{gatewayName(signal.gateway)}</span>
                  <div class="tiny faint">{ago(signal.lastHeard)}</div>
                </td>
                <td class="num">
                  <Strength of={signal} />
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </>
  );
}
