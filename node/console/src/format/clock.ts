// The cluster's time and the plant's zone. Whatever shows a time reads them; src/api sets them.
import { signal } from "@preact/signals";

export const plantZone = signal("UTC");

/** Moves on every second: whatever shows how long ago something was is drawn again. */
export const tick = signal(Date.now());

/** How far the cluster's time is ahead of this browser's, ms. */
let ahead = 0;

/** The cluster's time, ms. What is on the page happened before it, whatever this browser's clock says. */
export const now = (): number => tick.value + ahead;

export function setClock(clusterMs: number): void {
  ahead = clusterMs - Date.now();
}
