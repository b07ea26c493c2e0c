// Takes an alarm on, with a note for the others.
import { api, because } from "../../api/client";
import type { Alarm } from "../../api/generated/admin_pb";
import { AskNote } from "../../parts/AskNote";
import { w } from "./words";

export function Acknowledge({ alarm, onClose }: { alarm: Alarm; onClose: () => void }) {
  return (
    <AskNote
      title={w.acknowledgeTitle(alarm.number)}
      sub={w.acknowledgeText}
      label={w.note}
      example={w.noteExample}
      act={w.acknowledge}
      onAct={(note) => api.alarms.acknowledge({ numbers: [alarm.number], note }, because(note))}
      onClose={onClose}
    />
  );
}
