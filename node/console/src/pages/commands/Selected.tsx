// The places within the selected one, to go further in; at the end the meters themselves.
import { useAnswer } from "../../api/answer";
import { changed } from "../../browser/address";
import { now } from "../../format/clock";
import { number } from "../../format/number";
import { when } from "../../format/time";
import { type Inside, type Order, inside } from "./order";
import { w } from "./words";

const USUAL_MS = 900_000;

export function Selected({ order }: { order: Order }) {
  const found = useAnswer((options) => inside(order.selector, options), [order.selector]);
  const { value } = found;
  return (
    <>
      {order.selector && (
        <p class="small way">
          <a class="link" href={changed({ for: around(order.selector) })}>
            {around(order.selector) ? w.within : w.plant}
          </a>
        </p>
      )}
      {value && value.places.length > 0 && <Places inside={value} />}
      {value && value.meters.length > 0 && <Meters inside={value} order={order} />}
      {value && !order.selector && value.places.length === 0 && <p class="small faint way">{w.noPlaces}</p>}
    </>
  );
}

/** The place around a place: without its last term. */
function around(selector: string): string | undefined {
  return selector.split(",").slice(0, -1).join(",") || undefined;
}

function Places({ inside: { label, places } }: { inside: Inside }) {
  return (
    <div class="scroll">
      <table class="tbl" data-list>
        <thead>
          <tr>
            <th>{label in w ? (w[label as "station"] as string) : label}</th>
            <th class="num">{w.meters}</th>
            <th class="num">{w.silent}</th>
            <th class="num wide">{w.lines}</th>
          </tr>
        </thead>
        <tbody>
          {places.map(({ name, selector, meters, silent, lines }) => (
            <tr key={selector} data-href={changed({ for: selector })}>
              <td>
                <a class="med" href={changed({ for: selector })}>
                  {name}
                </a>
              </td>
              <td class="num">{number(meters)}</td>
              <td class={`num ${silent ? "bad b" : "faint"}`}>{number(silent)}</td>
              <td class="num wide">{number(lines)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Meters({ inside: { meters, silent, total }, order }: { inside: Inside; order: Order }) {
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
      {total > meters.length && <p class="small faint more">{w.moreMeters(total - meters.length)}</p>}
    </>
  );
}
