// Everything that a person selects or filters stands in the address, so that back, forward and a sent link work.
// Links are plain <a href>: a click on one of this console's own changes the page without loading it again.
import { signal } from "@preact/signals";
import { mayLeave } from "./unsaved";

const address = signal(new URL(location.href));

export const path = (): string => address.value.pathname;
/** `?by=node`, or nothing. */
export const query = (): string => address.value.search;

/** What the address says behind `?`, such as by=node; `otherwise` where it does not say it. */
export function asked<T extends string = string>(name: string, otherwise: T): T {
  return (address.value.searchParams.get(name) as T | null) ?? otherwise;
}

/** This page's address with other words behind `?`; undefined removes one. */
export function changed(words: Record<string, string | undefined>): string {
  const next = new URL(address.value);
  for (const [name, value] of Object.entries(words)) {
    if (value === undefined) next.searchParams.delete(name);
    else next.searchParams.set(name, value);
  }
  return next.pathname + next.search;
}

export function go(to: string, replace = false): void {
  const next = new URL(to, location.href);
  if (next.href !== address.value.href && !mayLeave()) return;
  const isOther = next.pathname !== address.value.pathname;
  if (replace) history.replaceState(null, "", next);
  else if (next.href !== location.href) history.pushState(null, "", next);
  address.value = next;
  if (isOther) scrollTo(0, 0);
}

export function followLinks(): void {
  addEventListener("popstate", () => {
    if (mayLeave()) address.value = new URL(location.href);
    else history.pushState(null, "", address.value);
  });
  addEventListener("click", (event) => {
    const target = event.target as Element;
    const link = target.closest("a");
    const row = link || target.closest("button, input, select") ? null : target.closest<HTMLElement>("tr[data-href]");
    if (row?.dataset.href) go(row.dataset.href);
    const isPlain = event.button === 0 && !event.ctrlKey && !event.metaKey && !event.shiftKey && !event.altKey;
    if (!link?.href || !isPlain || link.target || link.hasAttribute("download") || event.defaultPrevented) return;
    if (new URL(link.href).origin !== location.origin) return;
    event.preventDefault();
    go(link.href);
  });
}
