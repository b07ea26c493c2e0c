import type { ComponentChildren } from "preact";
import { SortHeading } from "../../parts/SortHeading";
import { w } from "./words";

/** `by` is empty for a column that does not sort. */
export type Column = readonly [by: string, heading: ComponentChildren, look?: string];

interface Props {
  /** False ones are left out. */
  columns: readonly (Column | false)[];
  /** The order while the address names none. */
  usual?: string;
  /** Its rows lead somewhere. Otherwise a last column has the buttons of each row. */
  leads?: boolean;
  children: ComponentChildren;
}

/** A table that sorts by its columns. */
export function List({ columns, usual, leads, children }: Props) {
  const heading = ([by, text, look]: Column) =>
    by ? (
      <SortHeading by={by} usual={usual} class={look}>
        {text}
      </SortHeading>
    ) : (
      <th class={look}>{text}</th>
    );
  return (
    <div class="scroll">
      <table class="tbl stacked" data-list={leads}>
        <thead>
          <tr>
            {columns.map((column) => column && heading(column))}
            {!leads && (
              <th>
                <span class="unseen">{w.actions}</span>
              </th>
            )}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

export function Buttons({ children }: { children: ComponentChildren }) {
  return (
    <td class="own">
      <div class="billing-acts">{children}</div>
    </td>
  );
}

export const withUnit = (heading: string, unit: string) => (
  <>
    {heading} <span class="u">{unit}</span>
  </>
);
