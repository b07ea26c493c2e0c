// The rules by which nodes come and go by themselves.
import { useState } from "preact/hooks";
import { api, because } from "../../../api/client";
import type { FleetReply } from "../../../api/generated/admin_pb";
import { useIfMatch } from "../../../api/ifMatch";
import { Ask } from "../../../parts/Ask";
import { Amount } from "./Amount";
import { loadPercent } from "./machines";
import { w } from "./words";

/** As `hearth fleet set` proposes them. */
const TARGET_PERCENT = 70;
const LINES_AT_ONCE = 1_000;
/** How many nodes more than now are proposed at most. */
const ROOM = 2;

interface Props {
  onClose: () => void;
  onDone: () => void;
}

export function RulesDialog({ fleet, onClose, onDone }: Props & { fleet: FleetReply }) {
  const nodes = fleet.status?.nodes ?? 1;
  const { min, max, targetPercent, linesAtOnce } = fleet.rules ?? {
    min: nodes,
    max: nodes + ROOM,
    targetPercent: TARGET_PERCENT,
    linesAtOnce: LINES_AT_ONCE,
  };
  const [rules, change] = useState({ min, max, targetPercent, linesAtOnce });
  const unchanged = useIfMatch(fleet.etag);
  const amount = (label: string, name: keyof typeof rules, least: number, most?: number) => (
    <Amount label={label} value={rules[name]} min={least} max={most} onChange={(value) => change({ ...rules, [name]: value })} />
  );
  const follows = nodes < rules.min ? w.comes(rules.min - nodes) : nodes > rules.max ? w.goes(nodes - rules.max) : w.loadSays;
  const load = loadPercent(fleet.status?.linesBusyPermille ?? 0, nodes, rules.linesAtOnce);
  return (
    <Ask
      title={w.rulesTitle}
      sub={w.rulesText}
      facts={[
        [w.nodes, nodes],
        [w.loadThen, `${load} %`],
        [w.atOnce, follows],
      ]}
      leave={w.leave}
      act={w.rulesAct}
      onAct={(reason) => api.fleet.setRules({ rules }, unchanged(reason)).then(onDone)}
      onClose={onClose}
    >
      <div class="fields ask">
        {amount(w.min, "min", 1)}
        {amount(w.max, "max", rules.min)}
        {amount(w.targetLoad, "targetPercent", 10, 100)}
        {amount(w.linesAtOnce, "linesAtOnce", 1)}
      </div>
    </Ask>
  );
}

export function EndRulesDialog({ onClose, onDone }: Props) {
  return (
    <Ask
      title={w.endTitle}
      sub={w.endText}
      leave={w.keepThem}
      act={w.endAct}
      onAct={(reason) => api.fleet.setRules({}, because(reason)).then(onDone)}
      onClose={onClose}
    />
  );
}
