// The choice of the time that the page is about.
import { Choice } from "../../parts/Choice";
import { w } from "./words";

export type Span = "today" | "week";

export function Spans({ chosen }: { chosen: Span | "last" }) {
  return (
    <Choice
      ends="sort"
      name="span"
      label={w.span}
      chosen={chosen}
      among={[
        ["last", w.last],
        ["today", w.today],
        ["week", w.week],
      ]}
    />
  );
}
