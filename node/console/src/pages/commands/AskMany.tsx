// The same command for many meters: which, what and how fast at the left, and what that would do at the right.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { asked, changed, go } from "../../browser/address";
import { actionName } from "../../codes/actions";
import { Field } from "../../parts/Field";
import { PlacePicker } from "../../parts/PlacePicker";
import { useSettled } from "../../parts/useSettled";
import { ValueInput } from "../../parts/ValueInput";
import { Effect } from "./Effect";
import { type ListedMeters, MeterFile } from "./MeterFile";
import { ACTIONS, type Order, orderInAddress } from "./order";
import { Selected } from "./Selected";
import { w } from "./words";

const HOURS = [1, 4, 12];
const DAYS = [1, 3, 7];

export function AskMany() {
  const [listed, setListed] = useState<ListedMeters>();
  const order: Order = { ...orderInAddress(), ...(listed && { selector: "", meters: listed.names }) };
  const hasMeters = Boolean(listed ?? order.selector);
  // While somebody types, there is no preview: its button would send what was there before.
  const isSettled = useSettled(JSON.stringify(order)) === JSON.stringify(order);
  return (
    <section class="sec">
      <h2 class="h2">{w.many}</h2>
      <div class="pane r pick live asking">
        <div>
          <Form order={order}>
            <MeterFile listed={listed} onListed={setListed} />
          </Form>
          {order.selector && isSettled && <Selected order={order} />}
        </div>
        <aside>
          <div class="panel">
            <h2 class="h2">{w.effect}</h2>
            {hasMeters && (isSettled ? <Effect key={JSON.stringify(order)} order={order} /> : <p class="small dim">{w.counting}</p>)}
            {!hasMeters && (
              <p class="small dim">
                {w.choose}{" "}
                <a class="link" href={changed({ for: "name=*" })}>
                  {w.plant}
                </a>
              </p>
            )}
          </div>
        </aside>
      </div>
    </section>
  );
}

const set = (words: Record<string, string>) => {
  const given = Object.entries(words).map(([name, value]) => [name, value.trim() || undefined]);
  go(changed(Object.fromEntries(given)), true);
};

function Form({ order, children }: { order: Order; children: ComponentChildren }) {
  const percent = order.action.split("=")[1];
  return (
    <form class="row wrap order" onSubmit={(event) => event.preventDefault()}>
      {!order.meters && (
        <PlacePicker label={w.which} name="for" value={asked("for", "")} onValue={(place) => go(changed({ for: place || undefined }), true)} />
      )}
      {children}
      <Field label={w.what}>
        <select class="in" name="do" value={order.name} onChange={(event) => set({ do: event.currentTarget.value })}>
          {ACTIONS.map((action) => (
            <option key={action} value={action}>
              {action === "valve-percent" ? actionName("valve-percent=…") : actionName(action)}
            </option>
          ))}
        </select>
      </Field>
      {percent !== undefined && (
        <ValueInput
          label={w.percent}
          class="small-field"
          name="percent"
          kind="whole"
          min="0"
          max="100"
          required
          value={percent}
          onValue={(percent) => set({ do: `valve-percent=${percent}` })}
        />
      )}
      <ValueInput
        label={w.perMinute}
        hint={order.perMinute ? undefined : w.asMany}
        class="small-field"
        name="pace"
        kind="whole"
        min="0"
        value={asked("pace", "")}
        onValue={(pace) => set({ pace })}
      />
      <Field label={w.until} class="small-field">
        <select
          class="in"
          value={String(order.deadlineMs / 60_000)}
          onChange={(event) => set({ until: event.currentTarget.value.replace(/^0$/, "") })}
        >
          <option value="0">{w.usual}</option>
          {HOURS.map((hours) => (
            <option key={hours} value={hours * 60}>
              {w.hours(hours)}
            </option>
          ))}
          {DAYS.map((days) => (
            <option key={days} value={days * 1_440}>
              {w.days(days)}
            </option>
          ))}
        </select>
      </Field>
    </form>
  );
}
