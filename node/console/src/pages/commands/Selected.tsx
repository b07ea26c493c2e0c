// The first of the selected meters, and what would become of each.
import { useAnswer } from "../../api/answer";
import { now } from "../../format/clock";
import { when } from "../../format/time";
import { type Inside, type Order, inside } from "./order";
import { w } from "./words";

const USUAL_MS = 900_000;

export function Selected({ order }: { order: Order }) {
  const { value } = useAnswer((options) => inside(order.selector, options), [order.selector]);
  return value?.meters.length ? <Meters inside={value} order={order} /> : null;
}

function Meters({ inside: { meters, silent, hasMore }, order }: { inside: Inside; order: Order }) {
  const until = when(now() + (order.deadlineMs || USUAL_MS));
  return (
    <>
      <div class="scroll">
        <table class="tbl">
          <thead>
            <tr>
              <th>{w.meter}</th>
              <th class="wide">{w.line}</th>
              <th>{w.becomes}</th>
            </tr>
          </thead>
          <tbody>
            {meters.map(({ id, spec }) => (
              <tr key={id}>
                <td class="med nowrap">{spec?.name}</td>
                <td class="wide">{spec?.line}</td>
                <td>{silent.has(spec?.name ?? "") ? <span class="bad">{w.willTry(until)}</span> : w.does(order.name)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {hasMore && <p class="small faint more">{w.firstMeters(meters.length)}</p>}
    </>
  );
}
