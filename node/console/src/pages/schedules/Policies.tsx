import { type SchedulePolicy, Plant } from "../../api/generated/admin_pb";
import { changed } from "../../browser/address";
import { scheduleText } from "../../codes/schedules";
import { number } from "../../format/number";
import { Act } from "../../parts/Act";
import { w } from "./words";

/** All meters, as a selector. */
const ALL = "name=*";

interface Props {
  policies: readonly SchedulePolicy[];
  onRemove: (policy: SchedulePolicy) => void;
}

export function Policies({ policies, onRemove }: Props) {
  if (policies.length === 0) return <p class="dim">{w.none}</p>;
  return (
    <div class="scroll live">
      <table class="tbl" data-list>
        <thead>
          <tr>
            <th class="num">{w.rank}</th>
            <th>{w.name}</th>
            <th class="wide">{w.selector}</th>
            <th>{w.schedule}</th>
            <th class="num wide">{w.selects}</th>
            <th class="num">{w.following}</th>
            <th class="num wide">
              <span class="unseen">{w.actions}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {policies.map((policy) => (
            <PolicyRow key={policy.name} policy={policy} onRemove={() => onRemove(policy)} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function PolicyRow({ policy, onRemove }: { policy: SchedulePolicy; onRemove: () => void }) {
  const { name, rank, selector, schedule, selected, following } = policy;
  const href = changed({ policy: name });
  return (
    <tr data-href={href}>
      <td class="num faint">{rank}</td>
      <td class="nowrap">
        <a class="med" href={href}>
          {name}
        </a>
      </td>
      <td class="wide mono">{selector === ALL ? w.allMeters : selector}</td>
      <td>{scheduleText(schedule)}</td>
      <td class="num wide">{number(selected)}</td>
      <td class={`num ${following ? "" : "faint"}`}>{number(following)}</td>
      <td class="num wide">
        <Act call={Plant.method.removePolicy} look="bare" onClick={onRemove}>
          {w.remove}
        </Act>
      </td>
    </tr>
  );
}
