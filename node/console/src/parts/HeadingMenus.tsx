// A menu below each heading of a file, which says what its column is.
import type { ListHeading } from "../api/generated/admin_pb";
import { words } from "../language/words";
import "./headingMenus.css";

const w = words({
  headings: ["Column mapping", "列名对应", "Zuordnung der Spalten"],
  columnOf: (heading: string) => [`Column of ${heading}`, `“${heading}”对应的列`, `Spalte für ${heading}`],
  ignored: ["(ignored)", "（忽略）", "(ignoriert)"],
  undecided: ["Choose…", "请选择…", "Wählen…"],
});

/** A sheet may have thousands. */
const HEADINGS_SHOWN = 100;
const UNDECIDED = "?";

interface Props {
  headings: readonly ListHeading[];
  columns: readonly string[];
  /** The column of each heading that was chosen; an empty one ignores it. */
  chosen: Readonly<Record<string, string>>;
  /** It also opens for a heading that was chosen or has to be. */
  isOpen: boolean;
  onChoose: (chosen: Record<string, string>) => void;
}

export function HeadingMenus({ headings, columns, chosen, isOpen, onChoose }: Props) {
  if (headings.length === 0) return null;
  const choose = (heading: string, column: string) => {
    // A column has one heading: another one that was chosen for it is free again.
    const others = Object.entries(chosen).filter(([, other]) => !column || other !== column);
    onChoose({ ...Object.fromEntries(others), [heading]: column });
  };
  const shown = headings.filter(({ unexplained }, index) => unexplained || index < HEADINGS_SHOWN);
  return (
    <details class="heading-menus" open={isOpen || Object.keys(chosen).length > 0 || headings.some(({ unexplained }) => unexplained)}>
      <summary>{w.headings}</summary>
      <div>
        {shown.map(({ text, column, unexplained }) => (
          <label key={`${text} ${column}`}>
            <span class={unexplained ? "small bad" : "small dim"}>{text}</span>
            <select
              class="in"
              aria-label={w.columnOf(text)}
              value={unexplained ? UNDECIDED : column}
              onChange={(event) => choose(text, event.currentTarget.value)}
            >
              {unexplained && (
                <option value={UNDECIDED} disabled>
                  {w.undecided}
                </option>
              )}
              <option value="">{w.ignored}</option>
              {columns.map((name) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </label>
        ))}
      </div>
    </details>
  );
}
