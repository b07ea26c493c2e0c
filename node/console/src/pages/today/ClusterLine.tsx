// The cluster in one line. What is wrong with it stands below, worst first.
import { useState } from "preact/hooks";
import { Database, DatabaseStatus_State, NodeHealth, Problem_Severity, type StatusReply } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { isCause, problemText } from "../../codes/problems";
import { ago } from "../../format/time";
import { Act } from "../../parts/Act";
import { Say } from "../../parts/Mark";
import { Sentence } from "../../parts/Sentence";
import { AcceptLoss } from "./AcceptLoss";
import { w } from "./words";

export function ClusterLine({ status }: { status: StatusReply }) {
  // What was missing when the dialog opened: that is what is shown and given up.
  const [missing, setMissing] = useState<string>();
  const problems = status.problems.filter((problem) => !isCause(problem));
  const leader = status.nodes.find((node) => node.id === status.leader)?.name ?? "";
  const alive = status.nodes.filter((node) => node.health === NodeHealth.ALIVE).length;
  const waiting = status.nodes.reduce((sum, node) => sum + (node.report?.spoolRecords ?? 0), 0);
  const isCritical = problems.some((problem) => problem.severity === Problem_Severity.CRITICAL);
  return (
    <>
      <p class="one live">
        <a class="h" href={at.nodes()}>
          <Say kind={problems.length ? (isCritical ? "miss" : "late") : "sure"}>
            {problems.length ? w.unwell(problems.length) : w.well}
          </Say>
        </a>
        <span>{w.nodes(alive, status.nodes.length, leader)}</span>
        <span>{w.owned(status.lines?.held ?? 0, status.lines?.total ?? 0)}</span>
        <span>{database(status.database?.state, status.database?.lastCommitAt ?? 0)}</span>
        <span>{w.spools(waiting)}</span>
      </p>
      {problems.length > 0 && (
        <ul class="problems live">
          {problems.map((problem) => {
            const [what, remedy] = problemText(problem);
            return (
              <li key={`${problem.code} ${what}`}>
                <Say kind={problem.severity === Problem_Severity.CRITICAL ? "miss" : "late"}>{what}</Say>
                <span class="step">
                  <Sentence text={remedy} />
                </span>
                {problem.code === "data-missing" && (
                  <Act call={Database.method.acceptLoss} onClick={() => setMissing(problem.parameters.what)}>
                    {w.loss}
                  </Act>
                )}
              </li>
            );
          })}
        </ul>
      )}
      {missing && <AcceptLoss what={missing} onClose={() => setMissing(undefined)} />}
    </>
  );
}

const database = (state: DatabaseStatus_State | undefined, lastCommitAt: number): string =>
  state !== DatabaseStatus_State.OK ? w.noDatabase : lastCommitAt ? w.database(ago(lastCommitAt)) : w.nothingWritten;
