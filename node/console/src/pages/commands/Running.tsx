// What was asked for and has not ended: how far it is, and what can be done about it.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { Commands } from "../../api/generated/admin_pb";
import { actionName, heldStateName } from "../../codes/actions";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { Release } from "../../parts/HeldCommands";
import { type Asked, toAsked } from "./asked";
import { type States, inOrder, outcome } from "./outcomes";
import { w } from "./words";

interface Props {
  asked: Asked;
  onChanged: () => void;
}

export function Running({ asked, onChanged }: Props) {
  const { id, action, selector, meter, states, hold } = asked;
  return (
    <section class="live running">
      <div class="between">
        <div>
          <h2 class="h2">
            <a href={toAsked(id)}>
              {actionName(action)}{w.comma}<span class="nowrap">{selector || meter || w.count(asked.meters)}</span>
            </a>
          </h2>
          <p class="small dim">{history(asked)}</p>
        </div>
        <Control asked={asked} onChanged={onChanged} />
      </div>
      <Progress states={states} hold={hold} />
    </section>
  );
}

/** When, by whom, how fast. */
export function history({ askedAt, askedBy, intervalMs, pausedAt, hold, replaced }: Asked): string {
  const perMinute = intervalMs ? w.pace(Math.round(60_000 / intervalMs)) : "";
  const paused = hold && (hold === "approval" ? w.second : w.paused(when(pausedAt)));
  return [w.asked(when(askedAt), askedBy), perMinute, paused, replaced && w.replaced(replaced)].filter(Boolean).join(" · ");
}

export function Control({ asked, onChanged }: Props) {
  const [isAsking, ask] = useState(false);
  const { id, pausedAt, states, hold, askedBy } = asked;
  const [waiting, started] = [states.queued ?? 0, states.running ?? 0];
  if (waiting + started === 0) return null;
  const order = (order: string, reason = "") => api.commands.controlBatch({ id, order }, because(reason)).then(onChanged);
  const isPaused = pausedAt > 0;
  return (
    <div class="row wrap">
      {hold === "approval" ? (
        <Release id={id} hold={hold} askedBy={askedBy} onChanged={onChanged} />
      ) : (
        <Act call={Commands.method.controlBatch} onClick={() => order(isPaused ? "resume" : "pause")}>
          {isPaused ? w.resume : w.pause}
        </Act>
      )}
      {waiting > 0 && (
        <Act call={Commands.method.controlBatch} look="bare" onClick={() => ask(true)}>
          {w.cancelWaiting(waiting)}
        </Act>
      )}
      {isAsking && (
        <Ask
          title={w.cancelTitle(waiting)}
          sub={w.cancelText}
          leave={w.keep}
          act={w.cancelWaiting(waiting)}
          onAct={(reason) => order("cancel", reason)}
          onClose={() => ask(false)}
        />
      )}
    </div>
  );
}

export function Progress({ states, hold }: { states: States; hold: string }) {
  const parts = inOrder(states);
  const label = parts.map(([state, count]) => `${number(count)} ${heldStateName(state, hold)}`).join(w.comma);
  return (
    <>
      <div class="prog" role="img" aria-label={label}>
        {parts.map(([state, count]) => (
          <i key={state} style={{ flex: count, background: outcome(state).colour }} />
        ))}
      </div>
      <div class="legend">
        {parts.map(([state, count]) => (
          <span key={state}>
            <svg class="g" width="10" height="10" aria-hidden="true">
              <rect width="10" height="10" style={{ fill: outcome(state).colour }} />
            </svg>
            <b>{number(count)}</b> {heldStateName(state, hold)}
          </span>
        ))}
      </div>
    </>
  );
}
