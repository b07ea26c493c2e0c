import { at } from "../browser/places";
import { words } from "../language/words";
import { placesAround } from "./placeNames";

const w = words({
  edit: ["Edit flats", "编辑住户", "Wohnungen bearbeiten"],
});

/** Leads from a building or one of its entrances to the table of its flats. Other places have no such link. */
export function FlatsLink({ labels }: { labels: Readonly<Record<string, string>> }) {
  const building = placesAround(labels).find(({ label }) => label === "building");
  if (!building || labels.household) return null;
  return (
    <a class="btn" href={at.flats({ place: building.selector })}>
      {w.edit}
    </a>
  );
}
