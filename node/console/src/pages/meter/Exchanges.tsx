// The devices that have taken this meter's place: the exchanges that people have recorded, and those that its readings show.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Meter, Reading } from "../../api/generated/admin_pb";
import type { Edit } from "../../api/generated/billing_pb";
import { dayText } from "../../format/calendar";
import { now } from "../../format/clock";
import { decimal } from "../../format/number";
import { when } from "../../format/time";
import { useChanges } from "../billing/explain/changes";
import { WithdrawButton, WithdrawDialog } from "../billing/explain/Withdraw";
import { w } from "./words";

/** Older readings are not searched for another serial number. */
const LOOKED_BACK_MS = 365 * 86_400_000;
const EDITS = 1_000;
const SHOWN = 10;

interface Entry {
  at: number;
  title: string;
  details: string[];
  /** Absent if only the readings show the exchange. */
  edit?: Edit;
}

/** Of `3250 kWh`. */
const withUnit = (value: string): string => value.replace(/^\S+/, (amount) => decimal(amount));

function recorded(edit: Edit): Entry {
  const { what, enteredAt, author, reason } = edit;
  const { time = "", serial = "-", last = "", first = "" } = what?.parameters ?? {};
  const details = [w.exchangeValues(withUnit(last), withUnit(first)), `${author}: ${reason}`];
  return { at: enteredAt, title: w.exchangedOn(dayText(time.slice(0, 10)), serial === "-" ? "" : serial), details, edit };
}

const seen = ({ readAt, identity }: Reading): Entry => ({ at: readAt, title: w.otherDevice(when(readAt), identity), details: [] });

/** `device` is the identity in the last reading. */
export function Exchanges({ meter, device }: { meter: Meter; device?: string }) {
  const name = meter.spec?.name ?? "";
  const changes = useChanges();
  const [chosen, choose] = useState<Edit>();
  // The page asks for its meter again after each change.
  const edits = useAnswer((options) => api.billing.listEdits({ meter: name, limit: EDITS }, options), [meter, changes.count]).value?.edits ?? [];
  const request = { meter: name, flags: ["meter-changed"], from: now() - LOOKED_BACK_MS, limit: SHOWN };
  const readings = useAnswer(async (options) => (device ? (await api.readings.list(request, options)).readings : []), [name, device]).value ?? [];
  const inEffect = edits.filter(({ kind, withdrawnAt }) => kind === "exchange" && !withdrawnAt);
  const entries = [...inEffect.map(recorded), ...readings.map(seen)].toSorted((a, b) => b.at - a.at);
  if (entries.length === 0 && changes.count === 0) return null;
  return (
    <div class="panel exchanges">
      <h2 class="h2">{w.exchanges}</h2>
      {changes.note}
      <ol class="stack small">
        {entries.slice(0, SHOWN).map(({ at, title, details, edit }) => (
          <li key={`${at} ${title}`}>
            <p class="med">{title}</p>
            {details.map((detail) => (
              <p key={detail} class="dim">
                {detail}
              </p>
            ))}
            {edit && <WithdrawButton edit={edit} onClick={() => choose(edit)} />}
          </li>
        ))}
      </ol>
      {chosen && <WithdrawDialog edit={chosen} onWithdraw={changes.withdraw} onClose={() => choose(undefined)} />}
    </div>
  );
}
