import { Meters } from "../../api/generated/admin_pb";
import { type HeardSender, Radio } from "../../api/generated/radio_pb";
import { at } from "../../browser/places";
import { ago } from "../../format/time";
import { Act } from "../../parts/Act";
import { gatewayName, Outcome, Strength } from "../../parts/radio/Heard";
import { lacksKey } from "../../parts/radio/outcomes";
import { w as shared } from "../../parts/radio/words";
import { SortHeading } from "../../parts/SortHeading";
import { mediumName } from "./media";
import { needsProfile } from "./Register";
import { w } from "./words";

/** The strongest ones. A registered meter's page has all. */
const GATEWAYS = 3;

interface Props {
  senders: readonly HeardSender[];
  /** Whether they may be of several sources. */
  hasSources: boolean;
  onRegister: (sender: HeardSender) => void;
  onKey: (sender: HeardSender) => void;
}

export function HeardTable({ senders, ...props }: Props) {
  return (
    <div class="scroll live">
      <table class="tbl stacked radio-heard">
        <thead>
          <tr>
            <SortHeading by="sender">{w.sender}</SortHeading>
            <SortHeading by="kind">{w.kind}</SortHeading>
            <SortHeading by="signal">{w.signal}</SortHeading>
            <SortHeading by="heard">{w.lastMessage}</SortHeading>
            <SortHeading by="meter" class="num">
              {w.meter}
            </SortHeading>
          </tr>
        </thead>
        <tbody>
          {senders.map((sender) => (
            <Row key={`${sender.line} ${sender.dialect} ${sender.address}`} sender={sender} {...props} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Row({ sender, hasSources, onRegister, onKey }: Omit<Props, "senders"> & { sender: HeardSender }) {
  const { address, serialNumber, gateways, meter } = sender;
  const number = serialNumber || address;
  const below = [number !== address && address, hasSources && sender.line].filter(Boolean).join(" · ");
  return (
    <tr>
      <td>
        <div class="med">{number}</div>
        <div class="tiny faint radio-name">{below}</div>
      </td>
      <td class="radio-kind">
        {sender.dialect === "lorawan" ? "LoRaWAN" : mediumName(sender.medium)}
        <div class="tiny faint">{sender.manufacturer}</div>
      </td>
      <td class="own">
        <ul class="radio-signals">
          {gateways.slice(0, GATEWAYS).map((signal) => (
            <li key={signal.gateway}>
              <span class="radio-name">{gatewayName(signal.gateway)}</span>
              <Strength of={signal} />
            </li>
          ))}
          {gateways.length > GATEWAYS && <li class="tiny faint">{w.moreGateways(gateways.length - GATEWAYS)}</li>}
        </ul>
      </td>
      <td class="grows">
        <Outcome of={sender} />
        {sender.otherSource && <div class="tiny">{w.ofOtherSource(sender.otherSource)}</div>}
        <div class="tiny faint">{ago(sender.lastHeard)}</div>
      </td>
      <td class="num">
        <div class="row wrap end">
          {lacksKey(sender) && (
            <Act call={Radio.method.addKeys} onClick={() => onKey(sender)}>
              {shared.addKey}
            </Act>
          )}
          {meter && (
            <a class="med link" href={at.meter(meter)}>
              {meter}
            </a>
          )}
          {!meter && sender.suggestion && (
            <Act call={Meters.method.import} onClick={() => onRegister(sender)}>
              {needsProfile(sender) ? w.registerAsking : w.register}
            </Act>
          )}
        </div>
      </td>
    </tr>
  );
}
