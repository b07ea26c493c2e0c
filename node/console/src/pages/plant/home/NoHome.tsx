// In place of a home that the address does not name, or not alone.
import type { Failure } from "../../../api/failure";
import { isSearching } from "../../../browser/overlays";
import { at } from "../../../browser/places";
import { Blank } from "../../../parts/Blank";
import { w as plant } from "../words";
import { w } from "./words";

export const namesNoHome = (failure: Failure): boolean => failure.kind === "not-found" || failure.coded.code === "home-ambiguous";

export function NoHome({ failure }: { failure: Failure }) {
  const isMissing = failure.kind === "not-found";
  const next = (
    <>
      <button type="button" class="btn main" onClick={() => (isSearching.value = true)}>
        {w.search}
      </button>
      <a class="btn" href={at.plant()}>
        {plant.back}
      </a>
    </>
  );
  return (
    <section class="one-home">
      <Blank title={isMissing ? w.missing : w.ambiguous} next={next}>
        {isMissing ? w.missingText : w.ambiguousText}
      </Blank>
    </section>
  );
}
