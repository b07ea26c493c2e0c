// Which values raise an alarm, and where?
import "./rules.css";
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api, because } from "../../api/client";
import { type AlarmRule, Alarms } from "../../api/generated/admin_pb";
import { number } from "../../format/number";
import { said } from "../../language/words";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Ask } from "../../parts/Ask";
import { Head } from "../../parts/Head";
import { COMMON } from "./common";
import { conditionText } from "./condition";
import { draftOf, EMPTY } from "./draft";
import { type Editing, EditRule } from "./EditRule";
import { EXAMPLE } from "./example";
import { RuleTable } from "./RuleTable";
import { w } from "./words";

const EVERY_MS = 10_000;

export function Rules() {
  const listed = useAnswer((options) => api.alarms.listRules({}, options), [], EVERY_MS);
  const [editing, edit] = useState<Editing>();
  const [removing, remove] = useState<AlarmRule>();
  const close = () => {
    edit(undefined);
    remove(undefined);
    listed.again();
  };
  const change = (rule: AlarmRule) => edit({ title: w.changeTitle(rule.name), draft: draftOf(rule), etag: rule.etag });
  const count = listed.value?.rules.length;
  return (
    <>
      <Head title={w.title} answer={count === 0 ? w.none : count && w.count(count)} acts={[Alarms.method.setRule]}>
        <Act call={Alarms.method.setRule} look="main" onClick={() => edit({ title: w.newRule, draft: EMPTY })}>
          {w.add}
        </Act>
      </Head>
      <Answered of={listed} example={EXAMPLE}>
        {({ rules }) => (
          <>
            {rules.length > 0 && <RuleTable rules={rules} onChange={change} onRemove={remove} />}
            <CommonRules onChoose={edit} />
          </>
        )}
      </Answered>
      {editing && listed.value && <EditRule {...editing} quantities={listed.value.quantities} onClose={close} />}
      {removing && <Remove rule={removing} onClose={close} />}
    </>
  );
}

function CommonRules({ onChoose }: { onChoose: (editing: Editing) => void }) {
  return (
    <section class="sec">
      <h2 class="h2">{w.common}</h2>
      <p class="sub">{w.commonText}</p>
      <ul class="common-rules">
        {COMMON.map(({ title, about, draft }) => (
          <li key={draft.name}>
            <Act call={Alarms.method.setRule} onClick={() => onChoose({ title: said(title), about: said(about), draft })}>
              {said(title)}
            </Act>
            <p class="small dim">{said(about)}</p>
          </li>
        ))}
      </ul>
    </section>
  );
}

function Remove({ rule, onClose }: { rule: AlarmRule; onClose: () => void }) {
  return (
    <Ask
      title={w.removeTitle(rule.name)}
      sub={w.removeText}
      facts={[
        [w.condition, conditionText(rule)],
        [w.alarms, number(rule.openAlarms)],
      ]}
      leave={w.cancel}
      act={w.removeIt}
      isRisky
      onAct={(reason) => api.alarms.removeRule({ name: rule.name }, because(reason))}
      onClose={onClose}
    />
  );
}
