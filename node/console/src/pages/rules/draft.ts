// A rule as its form holds it, and the request that it makes.
import type { AlarmRule } from "../../api/generated/admin_pb";

/** The length of each unit of a duration, ms; the longest first. */
export const TIME_UNITS = { h: 3_600_000, min: 60_000, s: 1_000 } as const;

export type TimeUnit = keyof typeof TIME_UNITS;

export interface Draft {
  name: string;
  selector: string;
  /** A further term of the selector, which picking a place leaves as it is. */
  label: string;
  quantity: string;
  side: "below" | "above";
  limit: string;
  clearsAt: string;
  /** Of a point with two states: the one that breaks the rule. */
  state: string;
  duration: string;
  timeUnit: TimeUnit;
  severity: string;
  /** Not empty: ticked. */
  inSeason: string;
  whileFlowing: string;
}

export const TICKED = "yes";

export const EMPTY: Draft = {
  name: "",
  selector: "",
  label: "",
  quantity: "supply_temp",
  side: "below",
  limit: "",
  clearsAt: "",
  state: "",
  duration: "30",
  timeUnit: "min",
  severity: "warning",
  inSeason: "",
  whileFlowing: "",
};

/** In the longest unit of which it is a whole number. */
export function durationOf(ms: number): Pick<Draft, "duration" | "timeUnit"> {
  const timeUnit = ms === 0 ? "min" : ((["h", "min"] as const).find((unit) => ms % TIME_UNITS[unit] === 0) ?? "s");
  return { duration: String(ms / TIME_UNITS[timeUnit]), timeUnit };
}

export function draftOf(rule: AlarmRule): Draft {
  const { name, selector, quantity, severity, state } = rule;
  const limit = rule.below || rule.above;
  return {
    ...EMPTY,
    ...durationOf(rule.durationMs),
    name,
    selector,
    quantity,
    severity,
    state,
    side: rule.below ? "below" : "above",
    limit,
    // Such a rule goes on clearing at its limit when that is changed.
    clearsAt: rule.clearsAt === limit ? "" : rule.clearsAt,
    inSeason: rule.inSeason ? TICKED : "",
    whileFlowing: rule.whileFlowing ? TICKED : "",
  };
}

/** The state that the form shows as chosen, of a point with these `states`. */
export const stateOf = (draft: Draft, states: readonly string[]): string => (states.includes(draft.state) ? draft.state : (states[0] ?? ""));

/** `states` are those of its quantity. */
export const requestOf = (draft: Draft, states: readonly string[] = []) => ({
  name: draft.name.trim(),
  selector: [draft.selector.trim(), draft.label.trim()].filter(Boolean).join(","),
  quantity: draft.quantity,
  ...(states.length > 0 ? { state: stateOf(draft, states) } : { [draft.side]: draft.limit, clearsAt: draft.clearsAt }),
  durationMs: Math.round(Number(draft.duration) * TIME_UNITS[draft.timeUnit]),
  severity: draft.severity,
  inSeason: Boolean(draft.inSeason),
  whileFlowing: Boolean(draft.whileFlowing),
});
