import { useState } from "preact/hooks";
import { api } from "../../api/client";
import type { SchedulePolicy } from "../../api/generated/admin_pb";
import { useIfMatch } from "../../api/ifMatch";
import { Ask } from "../../parts/Ask";
import { PlacePicker } from "../../parts/PlacePicker";
import { ValueInput } from "../../parts/ValueInput";
import { Effect } from "./Effect";
import { HowToWrite } from "./HowToWrite";
import { ALL } from "./Policies";
import { w } from "./words";

const RANK = 100;

interface Props {
  /** undefined: a new one. */
  policy?: SchedulePolicy;
  all: readonly SchedulePolicy[];
  onClose: () => void;
  onSaved: () => void;
}

export function EditPolicy({ policy: known, all, onClose, onSaved }: Props) {
  const [policy, change] = useState({
    name: known?.name ?? "",
    rank: known?.rank ?? RANK,
    selector: known?.selector ?? ALL,
    schedule: known?.schedule ?? "",
  });
  const unchanged = useIfMatch(known?.etag);
  const isWhole = Boolean(policy.name.trim() && policy.schedule.trim());
  const isTaken = !known && all.some((other) => other.name === policy.name.trim());
  const save = async (reason: string) => {
    await api.plant.setPolicy({ policy }, unchanged(reason));
    onSaved();
  };
  const field = (label: string, name: "name" | "schedule", hint?: string) => (
    <label class="field ask">
      <span>{label}</span>
      <input
        class="in mono"
        required
        data-first={name === (known ? "schedule" : "name") || undefined}
        value={policy[name]}
        disabled={name === "name" && known !== undefined}
        placeholder={{ name: "winter", schedule: "every 15m in season; daily 00:00" }[name]}
        onInput={(event) => change({ ...policy, [name]: event.currentTarget.value })}
      />
      {hint && <small class="tiny faint">{hint}</small>}
    </label>
  );
  return (
    <Ask
      title={known ? w.editTitle(known.name) : w.addTitle}
      leave={w.leave}
      act={w.save}
      onAct={save}
      onClose={onClose}
    >
      <div class="fields">
        {field(w.name, "name", isTaken ? w.taken : undefined)}
        <ValueInput
          label={w.rank}
          hint={w.rankHint}
          class="ask"
          kind="whole"
          min="0"
          value={String(policy.rank)}
          onValue={(rank) => change({ ...policy, rank: Number(rank) })}
        />
      </div>
      <PlacePicker
        label={w.selector}
        class="ask"
        value={policy.selector === ALL ? "" : policy.selector}
        onValue={(selector) => change({ ...policy, selector: selector.trim() ? selector : ALL })}
      />
      {field(w.schedule, "schedule")}
      <HowToWrite />
      <Effect about={policy} tried={isWhole ? (options) => api.plant.setPolicy({ policy, dryRun: true }, options) : undefined} />
    </Ask>
  );
}
