// Clears from the status what the spools have lost.
import { api, because } from "../../api/client";
import { Ask } from "../../parts/Ask";
import { w } from "./words";

export function AcknowledgeSpool({ onClose }: { onClose: () => void }) {
  return (
    <Ask
      title={w.spoolTitle}
      sub={w.spoolText}
      leave={w.spoolLeave}
      act={w.spoolAct}
      onAct={(reason) => api.database.acknowledgeRollback({ reports: ["spool"] }, because(reason))}
      onClose={onClose}
    />
  );
}
