// Scrolls to the failure that follows a press of a button, if it appears outside the window. A page only gives it the role `alert`.
import { path } from "./address";

const FAILURES = "[role=alert], [role=status].bad";
/** A failure that comes later is not taken for the answer to the press. */
const AWAITED_MS = 120_000;
/** The bars at the top and at the bottom cover so much of the page, px. */
const COVERED = 64;

/** Scrolls to `part`, unless all of it can be seen. */
export function bringIntoView(part: Element): void {
  const { top, bottom, height } = part.getBoundingClientRect();
  const covered = part.closest("dialog") ? 0 : COVERED;
  const isTall = height > innerHeight - 2 * covered;
  if (top >= covered && (isTall ? top < innerHeight / 2 : bottom <= innerHeight - covered)) return;
  // Of a long list of errors, the first ones.
  const shown = isTall ? (part.firstElementChild ?? part) : part;
  shown.scrollIntoView({ block: "center" });
}

const failures = (): Element[] => [...(document.querySelector("dialog[open]") ?? document).querySelectorAll(FAILURES)].filter((it) => it.textContent);

let stopAwaiting = () => {};

function awaitFailure(): void {
  stopAwaiting();
  const page = path();
  const known = new Map(failures().map((failure) => [failure, failure.textContent]));
  const observer = new MutationObserver(() => {
    if (path() !== page) return stopAwaiting();
    const fresh = failures().find((failure) => known.get(failure) !== failure.textContent);
    if (!fresh) return;
    stopAwaiting();
    bringIntoView(fresh);
  });
  observer.observe(document.body, { subtree: true, childList: true, characterData: true });
  const limit = setTimeout(() => observer.disconnect(), AWAITED_MS);
  stopAwaiting = () => {
    observer.disconnect();
    clearTimeout(limit);
  };
}

export function followFailures(): void {
  const first = { capture: true };
  addEventListener("click", ({ target }) => (target as Element).closest("button") && awaitFailure(), first);
  addEventListener("submit", awaitFailure, first);
  // Nobody is taken away from a field while typing.
  addEventListener("input", ({ target }) => ((target as HTMLInputElement).type === "file" ? awaitFailure() : stopAwaiting()), first);
}
