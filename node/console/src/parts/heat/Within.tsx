// Leads to the same page for one of the places directly within.
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { changed, go } from "../../browser/address";
import { words } from "../../language/words";
import { placeName } from "../placeNames";

const w = words({
  goTo: ["Go to…", "转到…", "Gehe zu…"],
});

export function Within({ place }: { place: string }) {
  const { label = "", places = [] } = useAnswer((options) => api.meters.listPlaces({ within: place }, options), []).value ?? {};
  if (places.length === 0) return null;
  return (
    <select class="in within" aria-label={w.goTo} onChange={(event) => go(changed({ place: event.currentTarget.value, offset: undefined }))}>
      <option value={place}>{w.goTo}</option>
      {places.map(({ name, selector }) => (
        <option key={selector} value={selector}>
          {placeName(label, name)}
        </option>
      ))}
    </select>
  );
}
