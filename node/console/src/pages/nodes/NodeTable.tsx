import { useState } from "preact/hooks";
import { type Machine, type Node, NodeHealth, NodeRole, type StatusReply } from "../../api/generated/admin_pb";
import { me } from "../../api/session";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { Load } from "../../parts/Load";
import { type Kind, Say } from "../../parts/Mark";
import { SortHeading, type SortKeys, sortedBy } from "../../parts/SortHeading";
import { DrainDialog, type NodeAct, NodeActs, RemoveDialog } from "./NodeActs";
import { w } from "./words";

const KEYS: SortKeys<Node> = {
  name: ({ name }) => name,
  condition: (node) => condition(node)[1],
  role: (node) => node.role,
  lines: ({ linesHeld }) => linesHeld,
  silent: ({ report }) => report?.meters?.silent,
  spool: ({ report }) => report?.spoolPercent,
  clock: ({ report }) => report && Math.abs(report.clockOffsetMs),
  release: ({ report }) => report?.version,
  certificate: ({ report }) => report?.certificateEndsAt,
};

interface Props {
  status: StatusReply;
  /** Those of the cloud. */
  machines?: readonly Machine[];
  onRetire?: (machine: Machine) => void;
}

export function NodeTable({ status, machines = [], onRetire }: Props) {
  const [asked, ask] = useState<{ node: Node; act: NodeAct }>();
  const newest = status.nodes.map((node) => node.report?.version ?? "").sort().at(-1);
  const close = () => ask(undefined);
  return (
    <div class="scroll live">
      <table class="tbl nodes">
        <thead>
          <tr>
            <SortHeading by="name">{w.node}</SortHeading>
            <SortHeading by="condition">{w.condition}</SortHeading>
            <SortHeading by="role" class="wide">{w.role}</SortHeading>
            <SortHeading by="lines" class="num wide">{w.lines}</SortHeading>
            {!me.value?.area && <SortHeading by="silent" class="num">{w.silent}</SortHeading>}
            <SortHeading by="spool" class="wide from-850">{w.spool}</SortHeading>
            <SortHeading by="clock" class="num wide">{w.clock}</SortHeading>
            <SortHeading by="release" class="wide from-850">{w.release}</SortHeading>
            <SortHeading by="certificate" class="wide">{w.certificate}</SortHeading>
            <th class="num">
              <span class="unseen">{w.actions}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {sortedBy(status.nodes, KEYS).map((node) => {
            const machine = machines.find((machine) => machine.node === node.id);
            const onAsk = (act: NodeAct) => (act === "retire" && machine ? onRetire?.(machine) : ask({ node, act }));
            return <NodeRow key={node.id} node={node} machine={machine} newest={newest} onAsk={onAsk} />;
          })}
        </tbody>
      </table>
      {asked?.act === "drain" && <DrainDialog node={asked.node} status={status} onClose={close} />}
      {asked?.act === "remove" && <RemoveDialog node={asked.node} onClose={close} />}
    </div>
  );
}

interface RowProps {
  node: Node;
  machine?: Machine;
  newest?: string;
  onAsk: (act: NodeAct) => void;
}

function NodeRow({ node, machine, newest, onAsk }: RowProps) {
  const { report } = node;
  // What a dead node said last of itself is not true any more: others read its meters.
  const present = node.health === NodeHealth.DEAD ? undefined : report;
  const silent = present?.meters?.silent ?? 0;
  const [kind, text] = condition(node);
  return (
    <tr>
      <td class="nowrap">
        <span class="med">{node.name}</span>
        <br />
        <span class="tiny faint">{node.address}</span>
      </td>
      <td>
        <Say kind={kind}>{text}</Say>
      </td>
      <td class="wide">{node.role === NodeRole.LEADER ? <b>{w.leader}</b> : role(node.role)}</td>
      <td class="num wide">{number(node.linesHeld)}</td>
      {/* A node counts all its meters, also those outside of an area. */}
      {!me.value?.area && <td class={`num ${silent ? "bad b" : "faint"}`}>{present ? number(silent) : "–"}</td>}
      <td class="wide from-850">
        {present ? <Load percent={present.spoolPercent} /> : "–"}
      </td>
      <td class="num wide nowrap">{present ? w.ms(present.clockOffsetMs) : "–"}</td>
      <td class="wide from-850 nowrap">
        {report?.version ?? "–"} {report && report.version !== newest && <span class="warn">{w.older}</span>}
      </td>
      <td class="wide moment">{report?.certificateEndsAt ? when(report.certificateEndsAt) : "–"}</td>
      <td class="num nowrap">
        <NodeActs node={node} machine={machine} onAsk={onAsk} />
      </td>
    </tr>
  );
}

function condition(node: Node): [Kind, string] {
  if (node.health === NodeHealth.DEAD) return ["miss", w.dead];
  if (node.health === NodeHealth.SUSPECT) return ["late", w.suspect];
  if (node.draining) return ["fill", node.linesHeld ? w.draining : w.drained];
  return node.health === NodeHealth.ALIVE ? ["sure", w.up] : ["open", w.unknown];
}

function role(role: NodeRole): string {
  const names = { [NodeRole.VOTER]: w.voter, [NodeRole.LEARNER]: w.learner, [NodeRole.JOINING]: w.joining };
  return names[role as NodeRole.VOTER] ?? "–";
}
