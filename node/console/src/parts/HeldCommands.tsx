// Commands that await approval or are paused, and the button that lets them start.
import "./heldCommands.css";
import { useState } from "preact/hooks";
import { useAnswer } from "../api/answer";
import { api, because } from "../api/client";
import { type Command, Commands } from "../api/generated/admin_pb";
import { me } from "../api/session";
import { actionName, heldStateName } from "../codes/actions";
import { counted, number } from "../format/number";
import { when } from "../format/time";
import { words } from "../language/words";
import { Act } from "./Act";
import { Ask } from "./Ask";
import { Mark } from "./Mark";

const w = words({
  held: (action: string, meter: string, state: string) => [
    `${action}, ${meter}: ${state}.`,
    `${action}（${meter}）：${state}。`,
    `${action}, ${meter}: ${state}.`,
  ],
  unsent: (by: string, at: string) => [
    `Submitted at ${at} by ${by}. Nothing has been sent to the device.`,
    `${by} 于 ${at} 下达，尚未发送到设备。`,
    `Erteilt am ${at} von ${by}. An das Gerät wurde nichts gesendet.`,
  ],
  own: ["Another user has to approve it.", "须由其他用户批准。", "Ein anderer Benutzer muss ihn freigeben."],
  toApprove: ["Approve…", "批准…", "Freigeben…"],
  toResume: ["Resume…", "继续…", "Fortsetzen…"],
  approveTitle: (n: number) => [`Approve ${counted(n, "command")}?`, `批准 ${number(n)} 条指令？`, `${counted(n, "Befehl", "Befehle")} freigeben?`],
  resumeTitle: (n: number) => [`Resume ${counted(n, "command")}?`, `继续执行 ${number(n)} 条指令？`, `${counted(n, "Befehl", "Befehle")} fortsetzen?`],
  ended: [
    "Nothing waits any more: somebody has started, cancelled or replaced it.",
    "已没有等待的指令：已被执行、取消或取代。",
    "Nichts wartet mehr: Jemand hat ihn gestartet, abgebrochen oder ersetzt.",
  ],
  approve: ["Approve", "批准", "Freigeben"],
  resume: ["Resume", "继续", "Fortsetzen"],
  leave: ["Not now", "暂不处理", "Jetzt nicht"],
  cancel: ["Cancel command", "取消指令", "Befehl abbrechen"],
  action: ["Action", "操作", "Aktion"],
  meters: ["Meters", "热表", "Zähler"],
  count: (n: number) => [counted(n, "meter"), `${number(n)} 块热表`, counted(n, "Zähler", "Zähler")],
  by: ["Submitted by", "下达人", "Erteilt von"],
  reason: ["Reason given", "下达原因", "Angegebener Grund"],
});

/** Shows those of `commands` that are held. */
export function HeldCommands({ commands, onChanged }: { commands: readonly Command[]; onChanged: () => void }) {
  return (
    <>
      {commands
        .filter(({ hold }) => hold)
        .map((command) => (
          <Held key={command.id} command={command} onChanged={onChanged} />
        ))}
    </>
  );
}

function Held({ command, onChanged }: { command: Command; onChanged: () => void }) {
  const { id, batch, action, meter, state, hold, askedBy, requestedAt } = command;
  return (
    <div class="note late held-command" role="status">
      <Mark kind="late" />
      <p>
        <b>{w.held(actionName(action), meter, heldStateName(state, hold))}</b> {w.unsent(askedBy, when(requestedAt))} {awaitsOther(command) && w.own}
      </p>
      <div class="row wrap">
        <Release id={batch || id} hold={hold} askedBy={askedBy} onChanged={onChanged} />
        <CancelCommand id={id} onChanged={onChanged} />
      </div>
    </div>
  );
}

const awaitsOther = ({ hold, askedBy }: Pick<Command, "hold" | "askedBy">): boolean => hold === "approval" && askedBy === me.value?.name;

export function CancelCommand({ id, onChanged }: { id: number; onChanged: () => void }) {
  return (
    <Act call={Commands.method.cancel} onClick={() => api.commands.cancel({ id }).then(onChanged)}>
      {w.cancel}
    </Act>
  );
}

interface ReleaseProps {
  /** Of the first command of the batch. */
  id: number;
  hold: string;
  askedBy: string;
  onChanged: () => void;
}

/** The button that approves or resumes a batch, after it has shown all that this starts. */
export function Release(props: ReleaseProps) {
  const [isAsking, ask] = useState(false);
  const hindrance = awaitsOther(props) ? w.own : undefined;
  return (
    <>
      <Act call={Commands.method.controlBatch} look={hindrance ? undefined : "main"} hindrance={hindrance} onClick={() => ask(true)}>
        {props.hold === "approval" ? w.toApprove : w.toResume}
      </Act>
      {isAsking && <AskRelease {...props} onClose={() => ask(false)} />}
    </>
  );
}

function AskRelease({ id, hold, onChanged, onClose }: ReleaseProps & { onClose: () => void }) {
  const { value, failure } = useAnswer((options) => api.commands.listSubmissions({ id }, options), [id]);
  if (!value && !failure) return null;
  const { batch, meter = "", reason = "" } = value?.submissions[0] ?? {};
  const waiting = batch?.hold ? (batch.states.queued ?? 0) : 0;
  const isApproval = hold === "approval";
  const release = async (reason: string) => {
    // Nobody lets start what was not shown to him.
    if (waiting === 0) throw new Error(failure?.text ?? w.ended);
    await api.commands.controlBatch({ id, order: "resume" }, because(reason));
    onChanged();
  };
  return (
    <Ask
      title={isApproval ? w.approveTitle(waiting) : w.resumeTitle(waiting)}
      sub={waiting === 0 && (failure?.text ?? w.ended)}
      facts={
        batch && [
          [w.action, actionName(batch.action)],
          [w.meters, meter || [w.count(waiting), batch.selector].filter(Boolean).join(" · ")],
          [w.by, `${batch.askedBy} · ${when(batch.askedAt)}`],
          reason ? [w.reason, reason] : undefined,
        ]
      }
      leave={w.leave}
      act={isApproval ? w.approve : w.resume}
      isRisky={isApproval}
      onAct={release}
      onClose={onClose}
    />
  );
}
