// The rules that are set, each with its open alarms.
import { type AlarmRule, Alarms } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { dayAt } from "../../format/time";
import { Act } from "../../parts/Act";
import { Say } from "../../parts/Mark";
import { selectorText } from "../../parts/PlacePicker";
import { severityMark, severityName } from "../../parts/severity";
import { conditionText, detailsText } from "./condition";
import { w } from "./words";

interface Props {
  rules: readonly AlarmRule[];
  onChange: (rule: AlarmRule) => void;
  onRemove: (rule: AlarmRule) => void;
}

export function RuleTable({ rules, onChange, onRemove }: Props) {
  return (
    <div class="scroll live">
      <table class="tbl stacked rules">
        <thead>
          <tr>
            <th>{w.rule}</th>
            <th>{w.severity}</th>
            <th>{w.condition}</th>
            <th>{w.place}</th>
            <th>{w.alarms}</th>
            <th>
              <span class="unseen">{w.actions}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {rules.map((rule) => (
            <tr key={rule.name}>
              <td>
                <span class="med">{rule.name}</span>
                <div class="tiny faint">{w.setBy(rule.setBy, dayAt(rule.setAt))}</div>
              </td>
              <td>
                <Say kind={severityMark(rule.severity)}>{severityName(rule.severity)}</Say>
              </td>
              <td class="own">
                {conditionText(rule)}
                <div class="tiny faint">{detailsText(rule)}</div>
              </td>
              <td class="grows">{rule.selector ? selectorText(rule.selector) : w.everywhere}</td>
              <td>
                {rule.openAlarms > 0 && (
                  <a class="link b" href={at.alarms()}>
                    {w.open(rule.openAlarms)}
                  </a>
                )}
              </td>
              <td class="own">
                <div class="row end">
                  <Act call={Alarms.method.setRule} onClick={() => onChange(rule)}>
                    {w.change}
                  </Act>
                  <Act call={Alarms.method.removeRule} onClick={() => onRemove(rule)}>
                    {w.remove}
                  </Act>
                </div>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
