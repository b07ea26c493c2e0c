// The button that takes an edit back, with its question.
import type { DescMethod } from "@bufbuild/protobuf";
import { Billing, type Edit } from "../../../api/generated/billing_pb";
import { capital } from "../../../codes/problems";
import { Act } from "../../../parts/Act";
import { Ask } from "../../../parts/Ask";
import { editText } from "./changes";
import { w } from "./words";

/** These are withdrawn by whoever may make them. */
const NEEDS: Readonly<Record<string, DescMethod>> = { import: Billing.method.importFile, assignment: Billing.method.assignMeter };

export function WithdrawButton({ edit, onClick }: { edit: Edit; onClick: () => void }) {
  return (
    <Act call={NEEDS[edit.kind] ?? Billing.method.withdrawEdit} look="bare" onClick={onClick}>
      {w.withdraw}
    </Act>
  );
}

interface DialogProps {
  edit: Edit;
  onWithdraw: (edit: Edit, reason: string) => Promise<void>;
  onClose: () => void;
}

export function WithdrawDialog({ edit, onWithdraw, onClose }: DialogProps) {
  return (
    <Ask
      title={w.withdrawTitle}
      sub={capital(editText(edit))}
      leave={w.keep}
      act={w.withdrawAct}
      isRisky
      needsReason
      onAct={(reason) => onWithdraw(edit, reason)}
      onClose={onClose}
    >
      {edit.kind === "import" && <p class="note late ask billing-note">{w.withdrawImport}</p>}
    </Ask>
  );
}
