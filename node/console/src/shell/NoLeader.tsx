import type { StatusReply } from "../api/generated/admin_pb";
import { tryNow } from "../api/status";
import { words } from "../language/words";
import { Blank } from "../parts/Blank";

const w = words({
  title: ["The cluster has no leader", "集群没有主节点", "Der Cluster hat keinen Leader"],
  text: (nodes: string) => [
    `There is no quorum, so no meter is being read and nothing can be changed. Accepted readings are safe. Start whichever of ${nodes} is down; this page then recovers automatically. If those nodes are lost for good, run hearth recover on a surviving node.`,
    `互相连通的节点不足半数，当前没有抄表，也无法更改任何内容。已接收的读数不会丢失。请启动 ${nodes} 中未运行的节点，页面会自动恢复。若这些节点已永久丢失，请在幸存节点上运行 hearth recover。`,
    `Es gibt kein Quorum, daher wird kein Zähler abgelesen, und nichts lässt sich ändern. Angenommene Ablesungen sind sicher. Starten Sie, was von ${nodes} ausgefallen ist; diese Seite kehrt dann von selbst zurück. Sind diese Knoten endgültig verloren, führen Sie hearth recover auf einem verbliebenen aus.`,
  ],
  again: ["Retry now", "立即重试", "Erneut versuchen"],
});

export function NoLeader({ status }: { status: StatusReply }) {
  const nodes = status.nodes.map((node) => node.name).join(", ");
  const next = (
    <button class="btn main" onClick={tryNow}>
      {w.again}
    </button>
  );
  return (
    <Blank title={w.title} next={next} small={`no-leader · answered by node ${status.answeredBy} · term ${status.term}`}>
      {w.text(nodes)}
    </Blank>
  );
}
