// Gives up what the database lacks after a restore, so that billing and exports go on.
import { api, because } from "../../api/client";
import { Ask } from "../../parts/Ask";
import { w } from "./words";

/** `what` is the parameter of the problem data-missing. The cluster refuses if something else is missing by now. */
export function AcceptLoss({ what, onClose }: { what: string; onClose: () => void }) {
  return (
    <Ask
      title={w.lossTitle}
      sub={w.lossText}
      leave={w.lossLeave}
      act={w.lossAct}
      isRisky
      onAct={(reason) => api.database.acceptLoss({ what }, because(reason))}
      onClose={onClose}
    >
      <ul class="given-up ask">
        {what.split("; ").map((part, index) => (
          <li key={index}>{part}</li>
        ))}
      </ul>
    </Ask>
  );
}
