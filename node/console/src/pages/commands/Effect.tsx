// What an order would do, in numbers; a reason; and the button that does exactly this.
import { useRef, useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import type { Failure } from "../../api/failure";
import { Commands, type HeatLoss, type SubmitBatchReply } from "../../api/generated/admin_pb";
import { lackedRole } from "../../api/rights";
import { noted } from "../../api/session";
import { go } from "../../browser/address";
import { actionName } from "../../codes/actions";
import { now } from "../../format/clock";
import { number } from "../../format/number";
import { lasting, when } from "../../format/time";
import { Act } from "../../parts/Act";
import { type Fact, Facts } from "../../parts/Facts";
import { toAsked } from "./asked";
import { type Order, type Preview, isRisky, preview, submit } from "./order";
import { w } from "./words";

/** Places that are too many to be worth their names. */
const WITHIN_BUILDINGS = ["unit", "household"];

export function Effect({ order }: { order: Order }) {
  // Who may not do it is not told what it would do, either.
  if (!lackedRole([Commands.method.submitBatch])) return <Asked order={order} />;
  return (
    <Act call={Commands.method.submitBatch} look="main" onClick={() => undefined}>
      {actionName(order.action)}
    </Act>
  );
}

function Asked({ order }: { order: Order }) {
  const found = useAnswer((options) => preview(order, options), [JSON.stringify(order)]);
  if (found.failure) {
    return (
      <p class="note miss" role="alert">
        {found.failure.text}
      </p>
    );
  }
  return found.value ? <Known order={order} found={found.value} /> : <p class="small dim">{w.counting}</p>;
}

function Known({ order, found: { reply, silent } }: { order: Order; found: Preview }) {
  const [reason, setReason] = useState("");
  const [failure, setFailure] = useState<Failure>();
  const [isBusy, setBusy] = useState(false);
  // Pressed twice, it acts once.
  const key = useRef(crypto.randomUUID());
  const doIt = () => {
    if (isBusy) return;
    setBusy(true);
    submit(order, reply.plan, key.current, reason).then(
      (id) => go(toAsked(id)),
      (error: unknown) => {
        setFailure(noted(error));
        setBusy(false);
      },
    );
  };
  return (
    <>
      <Facts of={facts(order, reply, silent)} class="effect" />
      <label class="field ask">
        <span>{reply.lacksReason ? w.reasonNeeded : w.reason}</span>
        <input class="in" aria-required={reply.lacksReason} value={reason} onInput={(event) => setReason(event.currentTarget.value)} />
      </label>
      {failure && (
        <p class="note miss ask" role="alert">
          {failure.text}
        </p>
      )}
      <div class="whole-width">
        <Act call={Commands.method.submitBatch} look={isRisky(order) ? "risk" : "main"} onClick={doIt}>
          {w[order.name](reply.meters)}
        </Act>
      </div>
    </>
  );
}

function facts(order: Order, reply: SubmitBatchReply, silent?: number): (Fact | undefined)[] {
  const { meters, lines, places, unsuited, deadlineMs, heatLoss, replaces } = reply;
  const name = (label: string) => (label in w ? (w[label as "station"] as string) : label);
  return [
    [w.selected, <b>{w.on(meters, lines)}</b>],
    ...places.filter(({ label }) => !WITHIN_BUILDINGS.includes(label)).map(({ label, count, values }): Fact => {
      const named = values.join(", ");
      return [name(label), count > values.length ? `${named} +${number(count - values.length)}` : named];
    }),
    ...(heatLoss ? lossFacts(heatLoss) : []),
    replaces ? [w.replaces, w.waitingCommands(replaces)] : undefined,
    silent ? [w.silentNow, <b class="bad">{number(silent)}</b>] : undefined,
    ...unsuited.map(({ why, meters, example }): Fact => [w.cannot, <span class="warn">{w.such(meters, why, example)}</span>]),
    order.perMinute ? [w.takes, lasting((meters / order.perMinute) * 60_000)] : undefined,
    [w.last, when(now() + deadlineMs)],
  ];
}

/** Says who loses heat, and in which season. */
function lossFacts({ homes, buildings, valvesWithoutHomes, isPartial, isHeatingSeason }: HeatLoss): Fact[] {
  const parts = [homes > 0 && w.homesIn(homes, buildings), valvesWithoutHomes > 0 && w.unknownHomes(valvesWithoutHomes)];
  return [
    [isPartial ? w.lessHeat : w.noHeat, <b class="bad">{parts.filter(Boolean).join(w.comma)}</b>],
    [w.season, isHeatingSeason ? <b class="bad">{w.inSeason}</b> : w.offSeason],
  ];
}
