// One of a few: each has its own address, so that back and forward work. A list begins at its first page again.
import { changed } from "../browser/address";

interface Props<T extends string> {
  /** Its name in the address, behind `?`. */
  name: string;
  chosen: T;
  among: readonly (readonly [T, string])[];
  /** Chosen where the address says nothing; otherwise the first one. */
  usual?: T;
  /** Another name in the address, which a choice removes. */
  ends?: string;
  label: string;
}

export function Choice<T extends string>({ name, chosen, among, usual = among[0]?.[0], ends = "page", label }: Props<T>) {
  return (
    <nav class="seg" aria-label={label}>
      {among.map(([value, text]) => (
        <a
          key={value}
          href={changed({ [name]: value === usual ? undefined : value, page: undefined, [ends]: undefined })}
          aria-current={value === chosen ? "true" : undefined}
        >
          {text}
        </a>
      ))}
    </nav>
  );
}
