// How commands end, in the order in which people look at them: what is fine, what goes on, what needs a look.
import type { Kind } from "../../parts/Mark";

interface Outcome {
  mark: Kind;
  /** A colour of tokens.css, for the bar of many commands. */
  colour: string;
  /** The higher, the more somebody has to look. */
  rank: number;
}

const OUTCOMES: Readonly<Record<string, Outcome>> = {
  verified: { mark: "sure", colour: "var(--sure)", rank: 0 },
  answered: { mark: "sure", colour: "var(--sure)", rank: 0 },
  // It said yes, and nobody has seen that it did it.
  acknowledged: { mark: "ok", colour: "var(--read)", rank: 1 },
  running: { mark: "open", colour: "var(--ink)", rank: 2 },
  queued: { mark: "open", colour: "var(--rule-firm)", rank: 3 },
  cancelled: { mark: "open", colour: "var(--rule)", rank: 4 },
  unknown: { mark: "late", colour: "var(--late)", rank: 5 },
  expired: { mark: "miss", colour: "var(--missed)", rank: 6 },
  refused: { mark: "miss", colour: "var(--missed)", rank: 7 },
  failed: { mark: "miss", colour: "var(--missed)", rank: 8 },
};

/** What needs a look comes first. */
export const STATES = Object.keys(OUTCOMES).reverse();

const NEW: Outcome = { mark: "open", colour: "var(--ink-3)", rank: 5 };

export const outcome = (state: string): Outcome => OUTCOMES[state] ?? NEW;

export const isOpen = (state: string): boolean => state === "running" || state === "queued";

export type States = Readonly<Record<string, number>>;

/** States with their numbers, what is fine first. */
export function inOrder(states: States): [state: string, count: number][] {
  const found = Object.entries(states).filter(([, count]) => count > 0);
  return found.sort(([a], [b]) => outcome(a).rank - outcome(b).rank);
}

/** The state that says most of many: the one that needs a look. */
export const worst = (states: States): string => inOrder(states).at(-1)?.[0] ?? "";
