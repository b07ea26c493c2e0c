// Places are labels: station=S1,building=12. This is how people say them.
import { named } from "../codes/bills";
import { LEVEL_NAMES } from "../codes/generated/words";
import { said, type Translated } from "../language/words";

type Labels = Readonly<Record<string, string>>;

/** From the largest to the smallest. */
export const LEVELS = ["region", "station", "community", "building", "unit", "household"] as const;

export const levelName = named(LEVEL_NAMES);

const NUMBERED: Readonly<Record<string, (value: string) => Translated<string>>> = {
  region: (value) => [`Region ${value}`, `${value} 区域`, `Region ${value}`],
  station: (value) => [`Station ${value}`, `${value} 换热站`, `Station ${value}`],
  community: (value) => [`Community ${value}`, `${value} 小区`, `Liegenschaft ${value}`],
  building: (value) => [`Building ${value}`, `${value} 号楼`, `Gebäude ${value}`],
  unit: (value) => [`Entrance ${value}`, `${value} 单元`, `Aufgang ${value}`],
  household: (value) => [`Flat ${value}`, `${value} 室`, `Wohnung ${value}`],
};

/** `12` is "Building 12"; what has a name of its own keeps it. */
export function placeName(label: string, value: string): string {
  const isShort = /^[A-Za-z]{0,2}\d[\w-]*$/.test(value);
  const numbered = NUMBERED[label];
  return numbered && isShort ? said(numbered(value)) : value;
}

export interface Step {
  label: string;
  value: string;
  /** Selects everything there. */
  selector: string;
}

/** The places around something, from the largest on. */
export function placesAround(labels: Labels): Step[] {
  const around: Step[] = [];
  for (const label of LEVELS) {
    const value = labels[label];
    if (!value) continue;
    const last = around.at(-1)?.selector;
    around.push({ label, value, selector: `${last ? `${last},` : ""}${label}=${value}` });
  }
  return around;
}

/** "Garden · Building 12 · Flat 301": the narrowest places around something. */
export const placeText = (labels: Labels, most: number = LEVELS.length): string =>
  placesAround(labels).slice(-most).map(({ label, value }) => placeName(label, value)).join(" · ");

/** The same for a selector such as station=S1,building=12. */
export const placesOf = (selector: string): Step[] =>
  placesAround(Object.fromEntries(selector.split(",").map((term) => term.split("=", 2) as [string, string])));

/** Where a household, a statement or a row of a bill is. `path` stands in where the cluster has sent no labels. */
export const pathText = ({ path, place, labels }: { path: string; place?: Labels; labels?: Labels }): string => placeText(place ?? labels ?? {}) || path;
