import type { ComponentChildren } from "preact";
import { w } from "../words";

/** A table whose last column has the buttons of each row. */
export function List({ headings, children }: { headings: readonly string[]; children: ComponentChildren }) {
  return (
    <div class="scroll">
      <table class="tbl stacked">
        <thead>
          <tr>
            {headings.map((heading) => (
              <th key={heading}>{heading}</th>
            ))}
            <th>
              <span class="unseen">{w.actions}</span>
            </th>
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
