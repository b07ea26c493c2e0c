import { type SchedulePolicy, Plant } from "../../api/generated/admin_pb";
import { changed } from "../../browser/address";
import { scheduleText } from "../../codes/schedules";
import { number } from "../../format/number";
import { Act } from "../../parts/Act";
import { selectorText } from "../../parts/PlacePicker";
import { SortHeading, type SortKeys, sortedBy } from "../../parts/SortHeading";
import { w } from "./words";

/** All meters, as a selector. */
export const ALL = "name=*";

const KEYS: SortKeys<SchedulePolicy> = {
  rank: ({ rank }) => rank,
  name: ({ name }) => name,
  selector: ({ selector }) => selectorText(selector),
  schedule: ({ schedule }) => scheduleText(schedule),
  selected: ({ selected }) => selected,
  following: ({ following }) => following,
};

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
            <SortHeading by="rank" class="num">{w.rank}</SortHeading>
            <SortHeading by="name">{w.name}</SortHeading>
            <SortHeading by="selector" class="wide">{w.selector}</SortHeading>
            <SortHeading by="schedule">{w.schedule}</SortHeading>
            <SortHeading by="selected" class="num wide">{w.selects}</SortHeading>
            <SortHeading by="following" class="num">{w.following}</SortHeading>
            <th class="num wide">
              <span class="unseen">{w.actions}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {sortedBy(policies, KEYS).map((policy) => (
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
      <td class="wide">{selector === ALL ? w.allMeters : selectorText(selector)}</td>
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
