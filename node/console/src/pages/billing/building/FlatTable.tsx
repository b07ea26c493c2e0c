// A row for each flat, with what the cluster has against it below its cells.
import type { RowError } from "../../../api/generated/admin_pb";
import { Billing } from "../../../api/generated/billing_pb";
import { whyNot } from "../../../api/rights";
import { capital } from "../../../codes/problems";
import { rowText } from "../../../codes/rows";
import type { Column, Row } from "./rows";
import { w } from "./words";

interface Props {
  rows: readonly Row[];
  columns: readonly Column[];
  errors: readonly RowError[];
  warnings: readonly RowError[];
  /** The id of the list of meters to choose from. */
  meters: string;
  onRow: (index: number, change: Partial<Row>) => void;
  onRenumber: (row: Row) => void;
  /** Of more than one cell. */
  onPaste: (text: string, index: number, column: Column) => void;
}

export function FlatTable(props: Props) {
  return (
    <table class="tbl flats-table">
      <thead>
        <tr>
          {props.columns.map((column) => (
            <th key={column} class={column}>
              {w[column]}
            </th>
          ))}
          <th class="by-hand">{w.byHand}</th>
        </tr>
      </thead>
      {props.rows.map((row, index) => (
        <FlatRow key={index} {...props} row={row} index={index} />
      ))}
    </table>
  );
}

/** Enter goes down, as in a spreadsheet, and does not save half a table. */
function goDown(event: KeyboardEvent) {
  if (event.key !== "Enter" || event.isComposing) return;
  event.preventDefault();
  const field = event.currentTarget as HTMLInputElement;
  field.closest("tbody")?.nextElementSibling?.querySelector<HTMLInputElement>(`[name=${field.name}]`)?.focus();
}

function FlatRow({ row, index, columns, meters, onRow, onRenumber, onPaste, ...all }: Props & { row: Row; index: number }) {
  const errors = all.errors.filter((error) => error.row === index + 1);
  const faults = [...errors, ...all.warnings.filter((warning) => warning.row === index + 1)];
  const faultsId = `flat-faults-${index}`;
  const paste = (event: ClipboardEvent, column: Column) => {
    const text = event.clipboardData?.getData("text/plain") ?? "";
    if (!/[\t\r\n]/.test(text.replace(/[\r\n]+$/, ""))) return;
    event.preventDefault();
    onPaste(text, index, column);
  };
  return (
    <tbody>
      <tr>
        {columns.map((column) => (
          <td key={column} class={column} data-label={w[column]}>
            <input
              class="in"
              name={column}
              autocomplete="off"
              inputMode={column === "area" ? "decimal" : undefined}
              list={column === "meter" && !row.byHand ? meters : undefined}
              readOnly={row.isStored && (column === "unit" || column === "household")}
              aria-label={w.inRow(w[column], index + 1)}
              aria-invalid={errors.some((error) => error.column === column) || undefined}
              aria-describedby={faults.some((fault) => fault.column === column) ? faultsId : undefined}
              value={row[column]}
              onInput={(event) => onRow(index, { [column]: event.currentTarget.value })}
              onKeyDown={goDown}
              onPaste={(event) => paste(event, column)}
            />
            {row.isStored && column === "household" && !whyNot(Billing.method.renamePlace) && (
              <button
                type="button"
                class="btn bare renumber"
                aria-label={w.renumber(row.household)}
                title={w.renumber(row.household)}
                onClick={() => onRenumber(row)}
              >
                ✎
              </button>
            )}
          </td>
        ))}
        <td class="by-hand" data-label={w.byHand}>
          <input
            type="checkbox"
            name="byHand"
            aria-label={w.inRow(w.byHand, index + 1)}
            checked={row.byHand}
            onChange={(event) => onRow(index, { byHand: event.currentTarget.checked })}
            onKeyDown={goDown}
          />
        </td>
      </tr>
      {faults.length > 0 && (
        <tr>
          <td id={faultsId} class="faults" colSpan={columns.length + 1}>
            {faults.map((fault) => (
              <p key={fault.message} class={errors.includes(fault) ? "bad" : "warn"}>
                {capital(rowText(fault))}
              </p>
            ))}
          </td>
        </tr>
      )}
    </tbody>
  );
}
