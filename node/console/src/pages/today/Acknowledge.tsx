// Clears a restore from the status, and decides on the residents' links that it has suspended.
import { api, because } from "../../api/client";
import { Ask } from "../../parts/Ask";
import { w } from "./words";

export type LinksDecision = "keep" | "revoke";

export function Acknowledge({ links, onClose }: { links: LinksDecision; onClose: () => void }) {
  const keeps = links === "keep";
  return (
    <Ask
      title={keeps ? w.keepLinksTitle : w.revokeLinksTitle}
      sub={keeps ? w.keepLinksText : w.revokeLinksText}
      leave={w.linksLeave}
      act={keeps ? w.keepLinksAct : w.revokeLinksAct}
      isRisky
      onAct={(reason) => api.database.acknowledgeRollback({ links }, because(reason))}
      onClose={onClose}
    />
  );
}
