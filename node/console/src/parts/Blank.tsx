// A page that has nothing to show says why, and the one next thing.
import type { ComponentChildren } from "preact";
import type { Failure } from "../api/failure";
import { failureTitle } from "../api/failure";
import { words } from "../language/words";

interface Props {
  title: string;
  /** What is known, what is safe, what to do. */
  children: ComponentChildren;
  /** A button or a link. */
  next?: ComponentChildren;
  /** For people who look for it in logs. */
  small?: string;
}

export function Blank({ title, children, next, small }: Props) {
  return (
    <div class="blank">
      <h1 class="h1">{title}</h1>
      <p>{children}</p>
      {next && <div class="row wrap">{next}</div>}
      {small && <span class="mono">{small}</span>}
    </div>
  );
}

const w = words({
  again: ["Retry now", "立即重试", "Erneut versuchen"],
  away: [
    "Polling continues if the other nodes have a quorum. Each of them serves the same console at its own address.",
    "只要其余节点仍构成多数，抄表就不受影响。其他节点的地址上也有同样的控制台。",
    "Die Abfrage läuft weiter, wenn die anderen Knoten ein Quorum haben. Jeder von ihnen bietet dieselbe Konsole unter seiner Adresse.",
  ],
  "no-leader": [
    "Without a leader, polling stops. Accepted readings are safe. This page recovers as soon as the cluster responds.",
    "没有主节点时抄表会暂停，已接收的读数不会丢失。集群恢复响应后，页面会自动恢复。",
    "Ohne Leader stoppt die Abfrage. Angenommene Ablesungen sind sicher. Diese Seite kehrt zurück, sobald der Cluster antwortet.",
  ],
  database: [
    "It is unreachable or not configured. Polling continues, and readings wait on the nodes.",
    "目前无法连接数据库，或尚未配置。抄表不受影响，读数暂存在各节点。",
    "Sie ist nicht erreichbar oder nicht eingerichtet. Die Abfrage läuft weiter, und die Ablesungen warten auf den Knoten.",
  ],
  login: ["Log in again to return to this page.", "请重新登录，登录后会回到此页面。", "Melden Sie sich erneut an, um zu dieser Seite zurückzukehren."],
  right: [
    "Ask an administrator for the required role or area.",
    "如需相应的角色或区域权限，请联系集群管理员。",
    "Bitten Sie einen Administrator um die nötige Rolle oder den Bereich.",
  ],
  "not-found": ["It may have been renamed or removed.", "它可能已被改名或删除。", "Vielleicht wurde es umbenannt oder entfernt."],
  "refused-title": ["This cannot be shown", "无法显示", "Das lässt sich nicht anzeigen"],
  refused: ["The reason is given below.", "原因见下方集群的说明。", "Der Grund steht unten."],
  older: [
    "Open the console of an upgraded node, or come back after the upgrade.",
    "请打开已升级节点的控制台，或等待升级完成。",
    "Öffnen Sie die Konsole eines aktualisierten Knotens, oder kommen Sie nach dem Upgrade wieder.",
  ],
});

/** A page that could not be filled. */
export function Trouble({ failure, again }: { failure: Failure; again: () => void }) {
  const next = (
    <button class="btn main" onClick={again}>
      {w.again}
    </button>
  );
  // The name of the status helps only where the cluster is at fault.
  const small = ["not-found", "refused", "right"].includes(failure.kind) ? failure.text : `${failure.code} · ${failure.text}`;
  return (
    <Blank title={failure.kind === "refused" ? w["refused-title"] : failureTitle(failure)} next={next} small={small}>
      {w[failure.kind]}
    </Blank>
  );
}
