// The devices of a building with what a clerk knows of them: room, rating factor and due date.
import { useState } from "preact/hooks";
import { current, useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import type { Meter } from "../../../api/generated/admin_pb";
import { Billing } from "../../../api/generated/billing_pb";
import { useIfMatch } from "../../../api/ifMatch";
import { asked, changed, go } from "../../../browser/address";
import { at } from "../../../browser/places";
import { yearlyText } from "../../../format/calendar";
import { now, plantZone } from "../../../format/clock";
import { dayBefore, dayOf } from "../../../format/days";
import { decimal } from "../../../format/number";
import { Act } from "../../../parts/Act";
import { Answered } from "../../../parts/Answered";
import { Ask } from "../../../parts/Ask";
import { Input, useForm } from "../../../parts/Field";
import { Head } from "../../../parts/Head";
import { PlacePicker } from "../../../parts/PlacePicker";
import { placeText } from "../../../parts/placeNames";
import { ValueInput } from "../../../parts/ValueInput";
import { DEVICES } from "../example";
import { Buttons, List } from "../List";
import { w as billing } from "../words";
import { w } from "./words";

const LISTED = 500;

export function Devices() {
  const selector = asked<string>("place", "");
  const answer = useAnswer((options) => api.meters.list({ selector, sort: "place", limit: LISTED }, options), [selector]);
  const [open, setOpen] = useState<Meter>();
  const close = () => {
    setOpen(undefined);
    answer.again();
  };
  return (
    <>
      <Head title={billing.devices} answer={w.devicesText} acts={[Billing.method.assignMeter]} />
      <section class="stack billing-top live">
        <PlacePicker label={w.where} value={selector} onValue={(place) => go(changed({ place: place || undefined }), true)} />
        <Answered of={current(answer)} example={DEVICES}>
          {({ meters, nextPageToken }) => (
            <>
              {meters.length > 0 ? <DeviceTable meters={meters} onOpen={setOpen} /> : <p class="dim">{billing.nothingFound}</p>}
              {nextPageToken && <p class="small dim">{w.moreDevices(LISTED)}</p>}
            </>
          )}
        </Answered>
      </section>
      {open && <SetDevice meter={open} onClose={close} />}
    </>
  );
}

function DeviceTable({ meters, onOpen }: { meters: readonly Meter[]; onOpen: (meter: Meter) => void }) {
  const row = (meter: Meter) => {
    const { room = "", rating_factor: factor = "", due_date: due = "" } = meter.labels;
    return (
      <tr key={meter.id}>
        <td class="own">{placeText(meter.labels, 3)}</td>
        <td class="own">
          <a class="link" href={at.meter(meter.spec?.name ?? "")}>
            {meter.spec?.name}
          </a>
        </td>
        <td class="grows">{room}</td>
        <td class="num">{factor && decimal(factor)}</td>
        <td class="nowrap">{/^\d/.test(due) ? yearlyText(due) : due}</td>
        <Buttons>
          <Act call={Billing.method.assignMeter} look="bare" onClick={() => onOpen(meter)}>
            {w.change}
          </Act>
        </Buttons>
      </tr>
    );
  };
  return (
    <List
      columns={[
        ["", billing.home],
        ["", w.device],
        ["", w.room],
        ["", w.ratingFactor, "num"],
        ["", w.dueDate],
      ]}
    >
      {meters.map(row)}
    </List>
  );
}

function SetDevice({ meter, onClose }: { meter: Meter; onClose: () => void }) {
  const { room = "", rating_factor = "", due_date = "" } = meter.labels;
  const [{ from, ...typed }, field] = useForm({ room, rating_factor, due_date, from: "" });
  const unchanged = useIfMatch(meter.etag);
  const save = (reason: string) => {
    const labels = Object.fromEntries(Object.entries(typed).map(([label, value]) => [label, value.trim()]));
    return api.billing.assignMeter({ meter: `#${meter.id}`, from, labels, alsoFromToday: true }, unchanged(reason));
  };
  return (
    <Ask title={meter.spec?.name ?? ""} sub={w.deviceText} leave={billing.cancel} act={w.save} needsReason onAct={save} onClose={onClose}>
      <div class="fields ask">
        <ValueInput label={w.ratingFactor} kind="decimal" {...field("rating_factor")} />
        <Input label={w.dueDate} placeholder="12-31" {...field("due_date")} />
        <Input label={w.room} {...field("room")} />
        <ValueInput label={billing.first} hint={w.fromStart} kind="day" max={dayBefore(dayOf(now(), plantZone.value))} {...field("from")} />
      </div>
    </Ask>
  );
}
