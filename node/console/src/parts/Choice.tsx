// One of a few: each has its own address, so that back and forward work. A list begins at its first page again.
import { changed } from "../browser/address";

interface Props<T extends string> {
  /** Its name in the address, behind `?`. */
  name: string;
  chosen: T;
  /** The first one is chosen where the address says nothing. */
  among: readonly (readonly [T, string])[];
  label: string;
}

export function Choice<T extends string>({ name, chosen, among, label }: Props<T>) {
  return (
    <nav class="seg" aria-label={label}>
      {among.map(([value, text], index) => (
        <a
          key={value}
          href={changed({ [name]: index === 0 ? undefined : value, page: undefined })}
          aria-current={value === chosen ? "true" : undefined}
        >
          {text}
        </a>
      ))}
    </nav>
  );
}
