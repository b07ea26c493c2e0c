// What is wrong with the cluster, worst first. While all is well, nobody needs to know of it.
import { useState } from "preact/hooks";
import { Backups, Database, DatabaseStatus_State, NodeHealth, type Problem, Problem_Severity, type StatusReply } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { isCause, problemText } from "../../codes/problems";
import { Act } from "../../parts/Act";
import { Say } from "../../parts/Mark";
import { Sentence } from "../../parts/Sentence";
import { AcceptLoss } from "./AcceptLoss";
import { Acknowledge, type LinksDecision } from "./Acknowledge";
import { AcknowledgeSpool } from "./AcknowledgeSpool";
import { RecoveryKey } from "./RecoveryKey";
import { w } from "./words";

const OF_ONE_NODE = ["one-voter", "backups-on-own-disk"];
const OF_RESTORE = ["cluster-restored", "links-suspended"];
const OF_SPOOL = ["spool-damaged", "spool-lost"];

const isCritical = (problem: Problem): boolean => problem.severity === Problem_Severity.CRITICAL;

/** Causes of silent meters have their own rows. A plant on one node is built that way, which the Nodes page says. */
export const problemsOf = (status: StatusReply, onlyCritical: boolean): Problem[] =>
  status.problems.filter((problem) => !isCause(problem) && !OF_ONE_NODE.includes(problem.code) && (!onlyCritical || isCritical(problem)));

/** The others are about gateways and radio meters, which no event of the cluster explains. */
export const isOfCluster = (problem: Problem): boolean => !problem.code.startsWith("radio-");

export function ClusterLine({ status, problems }: { status: StatusReply; problems: readonly Problem[] }) {
  // What was missing when the dialog opened: that is what is shown and given up.
  const [missing, setMissing] = useState<string>();
  const [links, setLinks] = useState<LinksDecision>();
  const [isAskingSpool, setAskingSpool] = useState(false);
  const [isSavingKey, setSavingKey] = useState(false);
  const leader = status.nodes.find((node) => node.id === status.leader)?.name ?? "";
  const alive = status.nodes.filter((node) => node.health === NodeHealth.ALIVE).length;
  const waiting = status.nodes.reduce((sum, node) => sum + (node.report?.spoolRecords ?? 0), 0);
  const { held = 0, total = 0 } = status.lines ?? {};
  const isWriting = status.database?.state === DatabaseStatus_State.OK;
  const isUnwell = problems.some(isOfCluster);
  return (
    <>
      {problems.length > 0 && (
        <p class="one">
          <a class="h" href={isUnwell ? at.nodes() : at.radio()}>
            <Say kind={problems.some(isCritical) ? "miss" : "late"}>{isUnwell ? w.unwell(problems.length) : w.radioUnwell(problems.length)}</Say>
          </a>
          {alive < status.nodes.length && <span>{w.nodes(alive, status.nodes.length, leader)}</span>}
          {held < total && <span>{w.owned(held, total)}</span>}
          {!isWriting && <span>{w.noDatabase}</span>}
          {!isWriting && waiting > 0 && <span>{w.spools(waiting)}</span>}
        </p>
      )}
      {problems.length > 0 && (
        <ul class="problems">
          {problems.map((problem) => {
            const [what, remedy] = problemText(problem);
            return (
              <li key={`${problem.code} ${what}`}>
                <Say kind={isCritical(problem) ? "miss" : "late"}>{what}</Say>
                <span class="step">
                  <Sentence text={remedy} />
                </span>
                {problem.code === "data-missing" && (
                  <Act call={Database.method.acceptLoss} onClick={() => setMissing(problem.parameters.what)}>
                    {w.loss}
                  </Act>
                )}
                {problem.code === "recovery-key-unconfirmed" && (
                  <Act call={Backups.method.revealRecoveryKey} onClick={() => setSavingKey(true)}>
                    {w.saveKey}
                  </Act>
                )}
                {OF_SPOOL.includes(problem.code) && (
                  <Act call={Database.method.acknowledgeRollback} onClick={() => setAskingSpool(true)}>
                    {w.spool}
                  </Act>
                )}
                {OF_RESTORE.includes(problem.code) && (
                  <span class="row wrap">
                    <Act call={Database.method.acknowledgeRollback} onClick={() => setLinks("keep")}>
                      {w.keepLinks}
                    </Act>
                    <Act call={Database.method.acknowledgeRollback} onClick={() => setLinks("revoke")}>
                      {w.revokeLinks}
                    </Act>
                  </span>
                )}
              </li>
            );
          })}
        </ul>
      )}
      {links && <Acknowledge links={links} onClose={() => setLinks(undefined)} />}
      {isAskingSpool && <AcknowledgeSpool onClose={() => setAskingSpool(false)} />}
      {isSavingKey && <RecoveryKey onClose={() => setSavingKey(false)} />}
      {missing && <AcceptLoss what={missing} onClose={() => setMissing(undefined)} />}
    </>
  );
}
