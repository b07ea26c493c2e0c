// The addresses of all pages: <a href={at.line("S1")}>
const name = encodeURIComponent;

/** `/lines/S1?by=node`; what is undefined or empty is left out. */
function where(path: string, words: Record<string, string | undefined> = {}): string {
  const given = Object.entries(words).filter((pair): pair is [string, string] => Boolean(pair[1]));
  return given.length ? `${path}?${new URLSearchParams(given)}` : path;
}

/** A place such as station=S1,building=12, or a meter; neither: the whole plant. */
export type Subject = { place?: string; meter?: string };

/** A part of a page that has a tab of its own. */
export interface Section {
  title: string;
  href: string;
  isShown: boolean;
}

export const at = {
  login: (back?: string) => where("/login", { back }),
  today: () => "/today",
  /** The page of a place or a meter, with its heat first. `colour` and `by` name the figures by which homes are coloured and places sorted. */
  heat: ({ meter, ...of }: Subject & { colour?: string; by?: string } = {}) => where(meter ? `/meters/${name(meter)}` : "/plant", { ...of, show: "heat" }),
  /** Begins a comparison with one subject; an empty place is the whole plant. */
  compare: (first?: Subject) => (first ? `/compare?${new URLSearchParams(first.meter ? { meter: first.meter } : { place: first.place ?? "" })}` : "/compare"),
  findings: (of: Subject = {}) => where("/findings", of),
  finding: (id: number | string) => `/findings/${name(id)}`,
  /** A technician's round: the choice of what to visit. */
  round: (of: { place?: string; finding?: string; meter?: string } = {}) => where("/findings/round", of),
  /** Meters that are silent because of a cause, by its subject. */
  missing: (cause?: string) => where("/missing", { cause }),
  /** Meters at a place: station=S1,building=12 */
  plant: (place?: string) => where("/plant", { place }),
  /** `without` is a label that they lack, or `place` for all kinds of place. */
  meters: (of: { place?: string; without?: string } = {}) => where("/meters", of),
  /** A home, which may be a whole building. */
  home: (place: string) => where("/plant", { place, as: /(^|,)household=/.test(place) ? undefined : "home" }),
  meter: (meter: string) => `/meters/${name(meter)}`,
  /** The meter's page, with the form for an exchange open. */
  exchange: (meter: string) => `/meters/${name(meter)}?do=exchange`,
  lines: (by?: string) => where("/lines", { by }),
  line: (line: string) => `/lines/${name(line)}`,
  /** The steps to the first reading; without a line, for a new one. */
  setup: (line?: string, step?: "values") => where("/setup", { line, step }),
  /** Without a tab, what is heard. */
  radio: (of: { tab?: "gateways" | "keys" | "delivery" | "decode"; source?: string } = {}) => where("/radio", of),
  nodes: () => "/nodes",
  alarms: () => "/alarms",
  alarm: (number: number) => `/alarms/${number}`,
  rules: () => "/rules",
  commands: () => "/commands",
  profiles: () => "/profiles",
  import: (what?: "lines" | "meters") => where("/import", { what }),
  billing: (tab?: "mail" | "households" | "devices" | "accounts" | "tariffs" | "costs" | "advances" | "issuers" | "edits" | "import") => where("/billing", { tab }),
  /** The table of a building's flats; without a place, of a new building. It offers the meters of `line`, or of all lines. */
  flats: (of: { place?: string; line?: string } = {}) => where("/billing", { tab: "households", edit: "flats", ...of }),
  account: (account: string) => `/accounts/${name(account)}`,
  mailing: (mailing: string) => where("/billing", { tab: "mail", mailing }),
  run: (run: number, list: { show?: string; sort?: string } = {}) => where(`/billing/${run}`, list),
  /** An amount of a run; without a run, what a meter counted from `from` to the day before `to`. */
  explain: (what: Partial<Record<"run" | "meter" | "statement" | "from" | "to" | "counter" | "unit", string>>) => where("/explain", what),
  reports: (what?: "flagged" | "rate" | "daily") => where("/reports", { what }),
  schedules: () => "/schedules",
  users: () => "/users",
  configuration: (section?: string) => (section ? `/configuration/${encodeURIComponent(section)}` : "/configuration"),
  outlets: () => "/outlets",
  audit: () => "/audit",
  settings: () => "/settings",
};
