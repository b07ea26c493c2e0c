// The row of the meters that are in none of the places of a level.
import type { ListPlacesReply, Place } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { levelName } from "../../parts/placeNames";
import { w } from "./words";

/** undefined where every meter has its place, or where `within` is a place that has none in it. */
export function othersAt(within: string, { label, others, unplaced }: ListPlacesReply): { name: string; href: string; counts: Place } | undefined {
  if (!others) return undefined;
  if (others.meters === unplaced) return { name: w.unplaced, href: at.meters({ without: "place" }), counts: others };
  return label ? { name: w.without(levelName(label)), href: at.meters({ place: within, without: label }), counts: others } : undefined;
}
