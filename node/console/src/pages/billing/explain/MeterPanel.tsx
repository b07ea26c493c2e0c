// One counter of one meter: its rows, its curve, its readings and its edits, and all that a clerk can do about them.
import { useState } from "preact/hooks";
import type { BillRow } from "../../../api/generated/admin_pb";
import { Billing, type MeterExplanation, type RunRow } from "../../../api/generated/billing_pb";
import { at } from "../../../browser/places";
import { counterName, reasons, remarkText, unitName } from "../../../codes/bills";
import { capital } from "../../../codes/problems";
import { period } from "../../../format/days";
import { decimal, estimate } from "../../../format/number";
import { when } from "../../../format/time";
import { AccountLink } from "../../../parts/AccountLinks";
import { Act } from "../../../parts/Act";
import { Status } from "../../../parts/BillRows";
import { readingWords } from "../../../parts/EnterReading";
import { pathText } from "../../../parts/placeNames";
import { w as billing } from "../words";
import type { Changes, Settlement } from "./changes";
import { Curve } from "./Curve";
import { type Editing, EditReadings, SettleRow } from "./dialogs";
import { EditTable } from "./Edits";
import { ReadingTable } from "./ReadingTable";
import { w } from "./words";

/** Of more rows, such as an allocator's months, those that need no look take one line each. */
const CARDS_MAX = 3;

const amountOf = ({ status, usedInUnit, unit }: BillRow): string => (["estimated", "held"].includes(status) ? estimate(usedInUnit, unit) : decimal(usedInUnit));

export function MeterPanel({ meter, changes, isFolded }: { meter: MeterExplanation; changes: Changes; isFolded?: boolean }) {
  const [picked, pick] = useState<string>();
  const [editing, setEditing] = useState<Editing>();
  const first = meter.rows[0]?.row;
  const details = (
    <>
      <Curve meter={meter} picked={picked} onPick={pick} />
      <div class="row wrap">
        {(["reading", "exchange"] as const).map((kind) => (
          <Act key={kind} call={Billing.method.editReadings} onClick={() => setEditing({ kind })}>
            {kind === "reading" ? readingWords.enter : w.exchange}
          </Act>
        ))}
        {changes.isDraft && (
          <Act call={Billing.method.settleRow} look="bare" onClick={() => void changes.recalculate(meter)}>
            {w.recalculate}
          </Act>
        )}
      </div>
      <ReadingTable meter={meter} picked={picked} onEdit={setEditing} />
      {meter.edits.length > 0 && (
        <>
          <h3 class="h3">{billing.edits}</h3>
          <EditTable edits={meter.edits} onWithdraw={(edit, reason) => changes.withdraw(edit, reason, meter)} />
        </>
      )}
    </>
  );
  return (
    <article class="billing-meter live">
      <h2 class="h2 later">
        {first?.removed ? (
          meter.meter
        ) : (
          <a class="link" href={at.meter(meter.meter)}>
            {meter.meter}
          </a>
        )}
        <span class="u"> {counterName(meter.counter)}</span>
      </h2>
      {meter.rows.map(({ row, ...known }) => {
        if (!row) return null;
        const card = <Row key={row.part} {...known} row={row} changes={changes} />;
        if (meter.rows.length <= CARDS_MAX || row.status === "held" || known.changed) return card;
        return (
          <details key={row.part} class="folded billing-part">
            <summary>
              {period(row)}: <b>{amountOf(row)}</b> {unitName(row.unit)} <Status status={row.status} remarks={row.remarks} />
            </summary>
            {card}
          </details>
        );
      })}
      {isFolded ? (
        <details class="billing-options">
          <summary>{w.details}</summary>
          {details}
        </details>
      ) : (
        details
      )}
      {editing && <EditReadings meter={meter} editing={editing} changes={changes} onClose={() => setEditing(undefined)} />}
    </article>
  );
}

function Row({ row, changed, previousUsedInUnit, changes }: RunRow & { row: BillRow; changes: Changes }) {
  const [action, setAction] = useState<Settlement>();
  const isHeld = row.status === "held";
  const unit = unitName(row.unit);
  return (
    <div class={`billing-row ${isHeld ? "held" : ""}`}>
      <div>
        <span class="lead">
          {amountOf(row)}
          <span class="u">{unit}</span>
        </span>
        <Status status={row.status} remarks={row.remarks} />
        <ul class="billing-reasons">
          {reasons(row.remarks).map((remark) => (
            <li key={remark.text}>{capital(remarkText(remark))}</li>
          ))}
        </ul>
        <p class="tiny dim ends">
          {row.path && `${pathText(row)} · `}
          {row.account && <AccountLink account={row.account} />}
          {row.account && " · "}
          {period(row)}
        </p>
        {(row.beginInUnit || row.endInUnit) && (
          <p class="tiny dim">{w.ends(w.end(decimal(row.beginInUnit), when(row.beginAt)), w.end(decimal(row.endInUnit), when(row.endAt)))}</p>
        )}
        {row.ratedUnits && (
          <p class="tiny dim">
            {w.rated(
              decimal(row.ratingFactor),
              `${row.status === "estimated" || isHeld ? estimate(row.ratedUnits, row.unit) : decimal(row.ratedUnits)} ${unit}`,
            )}
          </p>
        )}
        {changed && <p class="tiny b">{w.was(`${decimal(previousUsedInUnit)} ${unit}`)}</p>}
      </div>
      {changes.isDraft && (
        <div class="row wrap">
          <Act call={Billing.method.settleRow} onClick={() => setAction("amount")}>
            {w.giveAmount}
          </Act>
          {row.takesShare && (
            <Act call={Billing.method.settleRow} onClick={() => setAction("failed")}>
              {w.failed}
            </Act>
          )}
          {isHeld && row.used !== undefined && (
            <Act call={Billing.method.settleRow} look="main" onClick={() => setAction("accept")}>
              {w.accept}
            </Act>
          )}
        </div>
      )}
      {action && <SettleRow row={row} action={action} changes={changes} onClose={() => setAction(undefined)} />}
    </div>
  );
}
