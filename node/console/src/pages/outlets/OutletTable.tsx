import { type Outlet, type OutletProgress, Outlets } from "../../api/generated/admin_pb";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Say } from "../../parts/Mark";
import { w } from "./words";

interface Props {
  outlets: readonly Outlet[];
  onChange: (outlet: Outlet) => void;
  onRemove: (outlet: Outlet) => void;
}

export function OutletTable({ outlets, onChange, onRemove }: Props) {
  return (
    <div class="scroll live">
      <table class="tbl stacked outlets">
        <thead>
          <tr>
            <th>{w.outlet}</th>
            <th class="wide">{w.meters}</th>
            <th>{w.state}</th>
            <th class="num">{w.backlog}</th>
            <th class="num">
              <span class="unseen">{w.actions}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {outlets.map((outlet) => (
            <tr key={outlet.name}>
              <td>
                <span class="med">{outlet.name}</span>
                <div class="tiny faint outlet-text">{outlet.receiver}</div>
              </td>
              <td class="wide outlet-text">{outlet.selector || w.all}</td>
              <td>{outlet.progress ? <State progress={outlet.progress} /> : <Say kind="open">{w.starting}</Say>}</td>
              <td class="num">
                {number(outlet.progress?.backlog ?? 0)}
                {outlet.progress?.waitingSince ? <div class="tiny faint">{w.waiting(when(outlet.progress.waitingSince))}</div> : undefined}
              </td>
              <td class="num">
                <Act call={Outlets.method.change} look="bare" onClick={() => onChange(outlet)}>
                  {w.change}
                </Act>
                <Act call={Outlets.method.remove} look="bare" onClick={() => onRemove(outlet)}>
                  {w.remove}
                </Act>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function State({ progress: { error, failingSince, backlog, deliveredAt } }: { progress: OutletProgress }) {
  return (
    <>
      {error ? <Say kind="miss">{w.failing(when(failingSince))}</Say> : <Say kind="ok">{backlog > 0 ? w.sending : w.current}</Say>}
      <div class="tiny faint outlet-text">{error || (deliveredAt > 0 && w.delivered(when(deliveredAt)))}</div>
    </>
  );
}
