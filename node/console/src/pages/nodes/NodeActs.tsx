// What can be done to a node, each with its effect before it is done.
import { api, because } from "../../api/client";
import { Cluster, Fleet, type Machine, type Node, NodeHealth, NodeRole, type StatusReply } from "../../api/generated/admin_pb";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import type { Fact } from "../../parts/Facts";
import { w as fleet } from "./fleet/words";
import { spareVoters, votes } from "./spare";
import { takenOver } from "./takenOver";
import { w } from "./words";

export type NodeAct = "drain" | "remove" | "retire";

interface Props {
  node: Node;
  /** Where it runs on the cloud. */
  machine?: Machine;
  onAsk: (act: NodeAct) => void;
}

export function NodeActs({ node, machine, onAsk }: Props) {
  const isGone = node.health === NodeHealth.DEAD || (node.draining && node.linesHeld === 0);
  const isRetiring = Boolean(machine?.retiringSince);
  // The leader drains and removes it by itself. Only a person may give up one that cannot go on.
  if (isRetiring && !machine?.fault) return null;
  const resume = () => api.cluster.resume({ node: node.id });
  return (
    <span class="row end node-acts">
      {node.draining && !isRetiring && (
        <Act call={Cluster.method.resume} onClick={resume}>
          {w.resume}
        </Act>
      )}
      {isGone && machine && !isRetiring && (
        <Act call={Fleet.method.retire} onClick={() => onAsk("retire")}>
          {fleet.retire}
        </Act>
      )}
      {isGone && (!machine || machine.fault) && node.role !== NodeRole.LEADER && (
        <Act call={Cluster.method.remove} onClick={() => onAsk("remove")}>
          {w.remove}
        </Act>
      )}
      {!isGone && !node.draining && (
        <Act call={Cluster.method.drain} onClick={() => onAsk("drain")}>
          {w.drain}
        </Act>
      )}
    </span>
  );
}

interface DialogProps {
  node: Node;
  onClose: () => void;
}

export function DrainDialog({ node, status, onClose }: DialogProps & { status: StatusReply }) {
  const spare = spareVoters(status.nodes) - (votes(node) ? 1 : 0);
  const facts: (Fact | undefined)[] = [
    ...takenOver(node, status.nodes),
    [w.afterwards, spare > 0 ? w.afterSpare(spare) : <b class="warn">{spare < 0 ? w.afterNoQuorum : w.afterNoSpare}</b>],
  ];
  return (
    <Ask
      title={w.drainTitle(node.name)}
      sub={w.drainText}
      facts={facts}
      leave={w.leave}
      act={w.drainAct(node.name)}
      onAct={(reason) => api.cluster.drain({ node: node.id }, because(reason))}
      onClose={onClose}
    />
  );
}

export function RemoveDialog({ node, onClose }: DialogProps) {
  const left = node.report?.spoolRecords;
  const remove = (acceptLoss: boolean) => (reason: string) => api.cluster.remove({ node: node.id, acceptLoss }, because(reason));
  return (
    <Ask
      title={w.removeTitle(node.name)}
      sub={w.removeText}
      facts={[left ? [w.waits, <b class="bad">{w.undelivered(left)}</b>] : undefined]}
      leave={w.leave}
      act={w.removeAct(node.name)}
      isRisky
      onAct={remove(false)}
      anyway={[
        { after: "node-has-records", consent: ({ records }) => w.giveUp(Number(records)), act: w.giveUpAct, onAct: remove(true) },
        { after: "node-spool-unknown", consent: () => w.giveUpSpool, act: w.giveUpAct, onAct: remove(true) },
      ]}
      onClose={onClose}
    />
  );
}
