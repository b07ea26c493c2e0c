// The meters and places of a comparison stand in the address, in their order: ?meter=m1&place=station%3DS1
import type { Subject } from "../../browser/places";

export const SUBJECTS_MAX = 8;

const KINDS = ["meter", "place"];

export const keyOf = ({ meter, place = "" }: Subject): string => (meter ? `meter ${meter}` : `place ${place}`);

/** Each once. An empty place is the whole plant. */
export function subjectsIn(query: string): Subject[] {
  const named = [...new URLSearchParams(query)].filter(([kind]) => KINDS.includes(kind));
  const subjects = named.map(([kind, name]): Subject => (kind === "meter" && name ? { meter: name } : { place: name }));
  return [...new Map(subjects.map((subject) => [keyOf(subject), subject])).values()];
}

/** The same query with other subjects. It loses its step, which these may not have. */
export function withSubjects(query: string, subjects: readonly Subject[]): string {
  const others = [...new URLSearchParams(query)].filter(([name]) => !KINDS.includes(name) && name !== "step");
  const named = subjects.map(({ meter, place = "" }) => (meter ? ["meter", meter] : ["place", place]));
  return `?${new URLSearchParams([...named, ...others])}`;
}
