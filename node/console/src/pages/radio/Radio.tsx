// Meters that send by themselves: who is heard and by which gateways, and the secrets that it takes.
import "./radio.css";
import { useAnswer } from "../../api/answer";
import type { Line } from "../../api/generated/admin_pb";
import { Radio as Calls } from "../../api/generated/radio_pb";
import { lackedRole } from "../../api/rights";
import { listeningLines } from "../../api/sources";
import { asked } from "../../browser/address";
import { at } from "../../browser/places";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { AddSource } from "./AddSource";
import { Decode } from "./Decode";
import { Delivery } from "./Delivery";
import { LINES } from "./example";
import { Gateways } from "./Gateways";
import { Heard } from "./Heard";
import { Keys } from "./Keys";
import { w } from "./words";

const LINES_EVERY_MS = 60_000;

const TABS = {
  heard: { View: Heard, call: Calls.method.listHeard },
  gateways: { View: Gateways, call: Calls.method.listGateways },
  keys: { View: Keys, call: Calls.method.listKeys },
  delivery: { View: Delivery, call: Calls.method.listDeliveryTokens },
  decode: { View: Decode, call: Calls.method.decode },
};
type Tab = keyof typeof TABS;

export function Radio() {
  const lines = useAnswer(listeningLines, [], LINES_EVERY_MS);
  const tabs = Object.keys(TABS) as Tab[];
  const chosen = tabs.find((tab) => tab === asked<string>("tab", "")) ?? "heard";
  const source = asked("source", "");
  return (
    <div class="radio">
      <div class="between radio-tabs">
        <nav class="seg" aria-label={w.title}>
          {tabs.map((tab) => (
            <a key={tab} href={at.radio({ tab: tab === "heard" ? undefined : tab, source })} aria-current={tab === chosen ? "true" : undefined}>
              {w[tab]}
            </a>
          ))}
        </nav>
        {Boolean(lines.value?.length) && <AddSource onAdded={lines.again} />}
      </div>
      <Answered of={lines} example={LINES}>
        {(known) => <Shown tab={chosen} lines={known} onAdded={lines.again} />}
      </Answered>
    </div>
  );
}

function Shown({ tab, lines, onAdded }: { tab: Tab; lines: readonly Line[]; onAdded: () => void }) {
  const { View, call } = TABS[tab];
  // The cluster would record each refusal.
  const lacked = lackedRole([call]);
  if (lacked) return <Blank title={w[tab]}>{w.needs(lacked)}</Blank>;
  // Keys and sample telegrams often come before the meters do.
  if (lines.length > 0 || tab === "keys" || tab === "decode") return <View lines={lines} />;
  return (
    <Blank title={w.emptyTitle} next={<AddSource look="main" onAdded={onAdded} />}>
      {w.emptyText}
    </Blank>
  );
}
