// Addresses of earlier releases, which people have in bookmarks and letters.
import { at } from "./places";

/** Where an address leads today; undefined if it has not moved. Its period and its other choices go along. */
export function movedTo(path: string, query: string): string | undefined {
  if (path !== "/heat") return undefined;
  const words = new URLSearchParams(query);
  const meter = words.get("meter") ?? "";
  words.delete("meter");
  return [at.heat({ meter }), String(words)].filter(Boolean).join("&");
}
