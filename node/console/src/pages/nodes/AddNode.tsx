// What to type on a new machine; it lets one node in.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { CreateJoinTokenReply } from "../../api/generated/admin_pb";
import { status } from "../../api/status";
import { at } from "../../format/time";
import { Copied } from "../../parts/Copied";
import { Mark } from "../../parts/Mark";
import { w as cloud } from "./fleet/words";
import { w } from "./words";

/** Where the package has its settings. */
const SETTINGS = "/etc/hearth/hearth.toml";

/** Everybody on a machine sees the arguments of its programs, but not their variables. */
const line = ({ token, peers }: CreateJoinTokenReply): string =>
  `HEARTH_JOIN_TOKEN=${token} hearth join --take-settings --config ${SETTINGS} --peer ${peers.join(",")}\nsystemctl enable --now hearth`;

interface Props {
  /** The console can launch nodes, too. */
  hasCloud: boolean;
  onClose: () => void;
}

export function AddNode({ hasCloud, onClose }: Props) {
  const [before] = useState(() => new Set(status.value?.nodes.map((node) => node.id)));
  const joined = status.value?.nodes.find((node) => !before.has(node.id));
  const made = useAnswer((options) => api.access.createJoinToken({ uses: 1 }, options), []);
  return (
    <section class="panel add">
      <div class="between">
        <h2 class="h2">{w.typeThis}</h2>
        <button class="btn bare" onClick={onClose}>
          {w.close}
        </button>
      </div>
      {made.value && <Copied text={line(made.value)} />}
      {made.failure && (
        <p class="note miss" role="alert">
          {made.failure.text}
        </p>
      )}
      {made.value && (
        <p class="small dim row" role="status">
          {joined ? <Mark kind="sure" /> : <i class="spin" />}
          {joined ? w.joined(joined.name) : w.waiting(at(made.value.details?.expiresAt ?? 0))}
        </p>
      )}
      {!hasCloud && <p class="small faint by-itself">{cloud.noCloud}</p>}
    </section>
  );
}
