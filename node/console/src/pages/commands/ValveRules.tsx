// What closing a valve needs, in the whole cluster.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Commands, type ValveRules as Rules } from "../../api/generated/admin_pb";
import { useIfMatch } from "../../api/ifMatch";
import { words } from "../../language/words";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { Facts } from "../../parts/Facts";

const w = words({
  title: ["What closing a valve needs", "关阀条件", "Was das Schließen eines Ventils erfordert"],
  reason: ["A reason", "填写原因", "Einen Grund"],
  second: ["Approval by a second person", "另一人确认", "Die Freigabe durch eine zweite Person"],
  needed: ["required", "需要", "erforderlich"],
  free: ["not required", "不需要", "nicht erforderlich"],
  fixed: (nodes: string) => [`set in the configuration of ${nodes}`, `由 ${nodes} 的配置文件规定`, `in der Konfiguration von ${nodes} festgelegt`],
  change: ["Change…", "更改…", "Ändern…"],
  save: ["Save", "保存", "Speichern"],
  cancel: ["Cancel", "取消", "Abbrechen"],
});

export function ValveRules() {
  const { value: rules, again } = useAnswer((options) => api.commands.getValveRules({}, options), []);
  const [isOpen, setOpen] = useState(false);
  if (!rules) return null;
  const text = (isOn: boolean) => (isOn ? w.needed : w.free);
  return (
    <section class="sec valve-rules live">
      <div class="between">
        <h2 class="h2">{w.title}</h2>
        <Act call={Commands.method.setValveRules} onClick={() => setOpen(true)}>
          {w.change}
        </Act>
      </div>
      <Facts
        of={[
          [w.reason, text(rules.reasonToClose)],
          [w.second, text(rules.secondPersonToClose)],
        ]}
      />
      {isOpen && <Change rules={rules} onSaved={again} onClose={() => setOpen(false)} />}
    </section>
  );
}

type Rule = "reasonToClose" | "secondPersonToClose";

function Change({ rules, onSaved, onClose }: { rules: Rules; onSaved: () => void; onClose: () => void }) {
  // Only what somebody touches is sent.
  const [changes, change] = useState<Partial<Record<Rule, boolean>>>({});
  const unchanged = useIfMatch(rules.etag);
  const box = (rule: Rule, label: string, nodes: readonly string[]) => (
    <label class="row ask">
      <input
        type="checkbox"
        name={rule}
        disabled={nodes.length > 0}
        checked={changes[rule] ?? rules[rule]}
        onChange={(event) => change({ ...changes, [rule]: event.currentTarget.checked })}
      />
      {label} {nodes.length > 0 && <span class="small faint">{w.fixed(nodes.join(", "))}</span>}
    </label>
  );
  const save = (reason: string) => api.commands.setValveRules(changes, unchanged(reason)).then(onSaved);
  return (
    <Ask title={w.title} leave={w.cancel} act={w.save} onAct={save} onClose={onClose}>
      {box("reasonToClose", w.reason, rules.reasonConfiguredOn)}
      {box("secondPersonToClose", w.second, rules.secondPersonConfiguredOn)}
    </Ask>
  );
}
