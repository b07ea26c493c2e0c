// A long list shows its first rows, and a button for the others.
import { useState } from "preact/hooks";
import { w } from "./words";

export function useFirstRows<T>(all: readonly T[], count: number) {
  const [isWhole, setWhole] = useState(false);
  const rows = isWhole ? all : all.slice(0, count);
  const more = rows.length < all.length && (
    <button type="button" class="btn bare" onClick={() => setWhole(true)}>
      {w.showAll(all.length)}
    </button>
  );
  return { rows, more };
}
