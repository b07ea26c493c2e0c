import { type Node, NodeRole } from "../../api/generated/admin_pb";
import type { Fact } from "../../parts/Facts";
import { isAlive, votes } from "./spare";
import { w } from "./words";

/** What the other nodes take over from one that is drained or goes. */
export function takenOver(node: Node, nodes: readonly Node[]): (Fact | undefined)[] {
  const others = nodes.filter((other) => other.id !== node.id && isAlive(other) && !other.draining);
  const names = others.map((other) => other.name).join(", ");
  const voters = others.filter(votes);
  return [
    [w.move, names ? w.moveTo(node.linesHeld, names) : w.nobody],
    node.role === NodeRole.LEADER && others.length > 0 ? [w.lead, voters.length === 1 ? voters[0]?.name : w.another] : undefined,
  ];
}
