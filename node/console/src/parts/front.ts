// A house as it stands in the street: its stairs beside each other, the highest floor above.
type Labels = Readonly<Record<string, string>>;

export interface Flat<T> {
  /** What is there: a meter, or a home's figures. */
  of: T;
  /** 802: floor 8, flat 2 */
  name: string;
  floor: number;
  place: number;
}

export interface Stair<T> {
  unit: string;
  /** From above. */
  floors: { floor: number; flats: (Flat<T> | undefined)[] }[];
  flats: Flat<T>[];
}

/** `802`, `2-802`: the last two digits count the flats of a floor. */
function flat<T>(of: T, household = ""): Flat<T> | undefined {
  const [, name = "", floor, place] = /(?:^|\D)((\d{1,2})(\d\d))$/.exec(household) ?? [];
  return floor && place && Number(floor) > 0 ? { of, name, floor: Number(floor), place: Number(place) } : undefined;
}

function stair<T>(unit: string, flats: Flat<T>[]): Stair<T> {
  const places = [...new Set(flats.map((flat) => flat.place))].sort((a, b) => a - b);
  const floors = [...new Set(flats.map((flat) => flat.floor))].sort((a, b) => b - a);
  const at = (floor: number, place: number) => flats.find((flat) => flat.floor === floor && flat.place === place);
  return { unit, flats, floors: floors.map((floor) => ({ floor, flats: places.map((place) => at(floor, place)) })) };
}

/** What is in no flat, or in one that is taken, stands for itself. */
export function front<T>(all: readonly T[], labelsOf: (one: T) => Labels): { stairs: Stair<T>[]; others: T[] } {
  const houses = new Set(all.map(labelsOf).map(({ station, community, building }) => `${station} ${community} ${building}`));
  if (houses.size > 1) return { stairs: [], others: [...all] };
  const units = new Map<string, Flat<T>[]>();
  const others: T[] = [];
  for (const one of all) {
    const { household, unit = "" } = labelsOf(one);
    const found = flat(one, household);
    const known = units.get(unit) ?? [];
    if (!found || known.some((other) => other.name === found.name)) others.push(one);
    else units.set(unit, [...known, found]);
  }
  const inOrder = [...units].sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true }));
  return { stairs: inOrder.map(([unit, flats]) => stair(unit, flats)), others };
}
