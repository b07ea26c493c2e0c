// The heading of a table that cannot always be sorted: sorting only the rows that were loaded would mislead.
import type { ComponentProps } from "preact";
import { SortHeading } from "./SortHeading";

const Plain = ({ class: look, children }: ComponentProps<typeof SortHeading>) => <th class={look}>{children}</th>;

export const headingOf = (isSortable: boolean): typeof SortHeading => (isSortable ? SortHeading : Plain);
