// Row by row: first what cannot be taken, with its cell to mend, then what is changed, then what is new.
import { useState } from "preact/hooks";
import type { RowChange } from "../../api/generated/admin_pb";
import { Mark } from "../../parts/Mark";
import { Sentence } from "../../parts/Sentence";
import { type Draft, mended, show, without } from "./draft";
import { placeText } from "./place";
import type { Fault, Plan } from "./plan";
import { w } from "./words";

const FIRST = 100;
const MORE = 1_000;

export function Differences({ draft, plan }: { draft: Draft; plan: Plan }) {
  const [shown, setShown] = useState(FIRST);
  const changes = [...plan.changes].sort((a, b) => Number(a.created) - Number(b.created));
  const left = plan.faults.length + changes.length - shown;
  if (plan.faults.length + changes.length === 0) return null;
  return (
    <>
      <div class="scroll live">
        <table class="tbl cards import-rows">
          <thead>
            <tr>
              <th class="num">{w.row}</th>
              <th>{draft.what === "lines" ? w.line : w.meter}</th>
              <th>{w.column}</th>
              <th>{w.change}</th>
              <th class="wide">{w.note}</th>
            </tr>
          </thead>
          <tbody>
            {plan.faults.slice(0, shown).map((fault) => (
              <FaultRow key={`${placeText(fault)} ${fault.column} ${fault.text}`} draft={draft} fault={fault} />
            ))}
            {changes.slice(0, Math.max(0, shown - plan.faults.length)).map((change) => (
              <ChangeRows key={placeText(change)} change={change} />
            ))}
          </tbody>
        </table>
      </div>
      <p class="small faint row import-more">
        {left > 0 && (
          <>
            {w.more(left)}
            <button class="btn" onClick={() => setShown(shown + MORE)}>
              {w.showMore}
            </button>
          </>
        )}
        {left <= 0 && plan.unchanged > 0 && w.same}
      </p>
    </>
  );
}

function FaultRow({ draft, fault }: { draft: Draft; fault: Fault }) {
  const { name, column, cell, text, instead } = fault;
  const mend = (text: string) => show(mended(draft, fault, column, text));
  return (
    <tr>
      <td class="num faint nowrap">{placeText(fault)}</td>
      <td class="med nowrap first">{name}</td>
      <td class="bad b">
        <span class="say">
          <Mark kind="miss" />
          {column}
        </span>
      </td>
      <td>
        {cell !== undefined && (
          <input
            class="in mono import-cell"
            aria-label={w.cellOf(column, placeText(fault))}
            value={cell}
            onChange={(event) => mend(event.currentTarget.value)}
          />
        )}
      </td>
      <td class="wide dim">
        <span class="row wrap">
          <span class="import-fault">
            <Sentence text={text} />
          </span>
          {instead && (
            <button class="btn" onClick={() => mend(instead)}>
              {w.take(instead)}
            </button>
          )}
          <button class="btn bare" onClick={() => show(without(draft, fault))}>
            {w.leaveOut}
          </button>
        </span>
      </td>
    </tr>
  );
}

function ChangeRows({ change }: { change: RowChange }) {
  if (change.created) return <NewRow change={change} />;
  return (
    <>
      {change.fields.map(({ column, before, after }, index) => (
        <tr key={column}>
          <td class="num faint nowrap">{index === 0 && placeText(change)}</td>
          <td class="med nowrap first">{index === 0 && change.name}</td>
          <td>{column}</td>
          <td class="mono">
            {before ? <span class="was">{before}</span> : <span class="faint">{w.empty}</span>} →{" "}
            {after ? <span class="new">{after}</span> : <span class="faint">{w.empty}</span>}
          </td>
          <td class="wide" />
        </tr>
      ))}
    </>
  );
}

/** Where people look first to recognise it. */
const TELLING = ["line", "endpoint", "dialect", "address"];

function NewRow({ change }: { change: RowChange }) {
  const { name, fields } = change;
  const others = fields.filter(({ column }) => !TELLING.includes(column));
  return (
    <tr>
      <td class="num faint nowrap">{placeText(change)}</td>
      <td class="med nowrap first">{name}</td>
      <td>{w.created}</td>
      <td class="mono">{fields.flatMap(({ column, after }) => (TELLING.includes(column) ? after : [])).join(", ")}</td>
      <td class="wide">
        {others.map(({ column, after }) => (
          <span key={column} class="import-value">
            <span class="dim">{column}</span> {after}{" "}
          </span>
        ))}
      </td>
    </tr>
  );
}
