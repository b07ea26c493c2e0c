// A button that begins a comparison with a meter or a place.
import { at, type Subject } from "../browser/places";
import { said } from "../language/words";

export function CompareLink(subject: Subject) {
  return (
    <a class="btn" href={at.compare(subject)}>
      {said(["Compare", "对比", "Vergleichen"])}
    </a>
  );
}
