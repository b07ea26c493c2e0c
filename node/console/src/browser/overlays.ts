// What lies over the page: the search, or the list of keys.
import { signal } from "@preact/signals";

export const isSearching = signal(false);
export const areKeysShown = signal(false);
