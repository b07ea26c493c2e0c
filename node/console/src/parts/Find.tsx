// The search in a long list. What is searched for stands in the address, as the order and the page do.
import { useEffect, useState } from "preact/hooks";
import { asked, changed, go } from "../browser/address";
import { useSettled } from "./useSettled";

export function Find({ label }: { label: string }) {
  const inAddress = asked<string>("q", "");
  const [text, write] = useState(inAddress);
  const settled = useSettled(text);
  useEffect(() => write(inAddress), [inAddress]);
  useEffect(() => {
    if (settled !== inAddress) go(changed({ q: settled || undefined, page: undefined, row: undefined }), true);
  }, [settled]);
  return (
    <input
      class="in list-find"
      type="search"
      name="q"
      aria-label={label}
      placeholder={label}
      value={text}
      onInput={(event) => write(event.currentTarget.value)}
    />
  );
}
