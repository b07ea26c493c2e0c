// What a person does about a finding: take it on, say what a visit has shown, or dismiss it as false.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { type Finding, Heat } from "../../api/generated/heat_pb";
import { Act } from "../../parts/Act";
import { AskNote } from "../../parts/AskNote";
import { Select } from "../../parts/Field";
import { isDismissed } from "../../parts/heat/FindingTable";
import { w } from "./words";

const { acknowledgeFinding, recordVisit } = Heat.method;

export function FindingActs({ finding, onDone }: { finding: Finding; onDone: () => void }) {
  const { id, state, alarm } = finding;
  const [open, setOpen] = useState<"acknowledge" | "visit" | "dismiss">();
  const [result, setResult] = useState("confirmed");
  const isNew = state === "open" && !alarm?.acknowledgedAt;
  const onClose = () => setOpen(undefined);
  const acknowledge = (note: string) => api.heat.acknowledgeFinding({ id, note }, because(note)).then(onDone);
  const record = (result: string) => (note: string) => api.heat.recordVisit({ id, result, note }, because(note)).then(onDone);
  const results = [
    ["confirmed", w.wasThere],
    ["open", w.didNotTell],
  ] as const;
  return (
    <>
      {isNew && (
        <Act call={acknowledgeFinding} look="main" onClick={() => setOpen("acknowledge")}>
          {w.acknowledging}
        </Act>
      )}
      <Act call={recordVisit} look={state === "open" && !isNew ? "main" : undefined} onClick={() => setOpen("visit")}>
        {w.visiting}
      </Act>
      {!isDismissed(finding) && (
        <Act call={recordVisit} onClick={() => setOpen("dismiss")}>
          {w.dismissing}
        </Act>
      )}
      {open === "acknowledge" && (
        <AskNote title={w.acknowledgeTitle} sub={w.acknowledgeText} label={w.noteLabel} act={w.acknowledge} onAct={acknowledge} onClose={onClose} />
      )}
      {open === "visit" && (
        <AskNote title={w.visitTitle} sub={w.visitText} label={w.visitNote} act={w.visitAct} onAct={record(result)} onClose={onClose}>
          <Select label={w.result} class="ask" name="result" among={results} value={result} onValue={setResult} />
        </AskNote>
      )}
      {open === "dismiss" && (
        <AskNote title={w.dismissTitle} sub={w.dismissText} label={w.dismissNote} isRequired act={w.dismiss} onAct={record("dismissed")} onClose={onClose} />
      )}
    </>
  );
}
