// How a sender is heard.
import type { GatewaySignal, HeardSender } from "../../api/generated/radio_pb";
import { number } from "../../format/number";
import { Say } from "../Mark";
import { decimalsOf } from "../measured";
import { outcomeOf } from "./outcomes";
import "./radio.css";
import { w } from "./words";

/** The ends of the bar. */
const WEAKEST_DBM = -130;
const STRONGEST_DBM = -40;

export function Outcome({ of: sender }: { of: HeardSender }) {
  const { kind, text } = outcomeOf(sender);
  return <Say kind={kind}>{text}</Say>;
}

export const gatewayName = (name: string): string => name || w.unnamed;

export function Strength({ of: { rssiDbm, snrDb } }: { of: GatewaySignal }) {
  const percent = Math.max(0, Math.round((100 * ((rssiDbm ?? 0) - WEAKEST_DBM)) / (STRONGEST_DBM - WEAKEST_DBM)));
  return (
    <span class="strength">
      {rssiDbm !== undefined && (
        <span class="load">
          <i style={{ "--v": `${percent}%` }} />
          <b>{number(rssiDbm)} dBm</b>
        </span>
      )}
      {snrDb !== undefined && <span class="tiny faint nowrap">{w.snr(number(snrDb, decimalsOf([snrDb], 2)))}</span>}
    </span>
  );
}
