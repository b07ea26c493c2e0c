// Labels as a form has them: a field for each place, and one for all others.
import { words } from "../language/words";
import { LEVELS } from "./placeNames";

type Labels = Readonly<Record<string, string>>;
export type LabelForm = Record<(typeof LEVELS)[number] | "labels", string>;

/** The columns of an import that such a form fills. */
export const LABEL_COLUMNS = [...LEVELS, "labels"];

const w = words({
  wrong: (text: string) => [
    `"${text}" is no label: write name=value; name=value`,
    `“${text}”不是有效的标签，请写成 名称=值; 名称=值`,
    `„${text}“ ist kein Label: Schreiben Sie Name=Wert; Name=Wert`,
  ],
});

export function labelForm({ region = "", station = "", community = "", building = "", unit = "", household = "", ...others }: Labels): LabelForm {
  const pairs = Object.entries(others).map(([name, value]) => `${name}=${value}`);
  return { region, station, community, building, unit, household, labels: pairs.sort().join("; ") };
}

function pair(text: string): [string, string] {
  const [, name, value] = /^\s*([^=]*[^=\s])\s*=\s*(.*\S)\s*$/.exec(text) ?? [];
  if (!name || !value) throw new Error(w.wrong(text.trim()));
  return [name, value];
}

export function labelsOf(form: LabelForm): Record<string, string> {
  const others = form.labels.split(/[;；]/).filter((text) => text.trim());
  const places = LEVELS.map((level) => [level, form[level].trim()]).filter(([, value]) => value);
  return Object.fromEntries([...others.map(pair), ...places]);
}
