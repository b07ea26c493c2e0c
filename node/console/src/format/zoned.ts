// Calendar arithmetic in a time zone. Everything here is told its zone, so that it can be tested.
export interface Civil {
  year: number;
  /** 1 is January. */
  month: number;
  day: number;
  hour: number;
  minute: number;
  second: number;
}

const DAY = 86_400_000;

const formats = new Map<string, Intl.DateTimeFormat>();

function format(zone: string): Intl.DateTimeFormat {
  let known = formats.get(zone);
  if (!known) {
    const numeric = "numeric" as const;
    const parts = { year: numeric, month: numeric, day: numeric, hour: numeric, minute: numeric, second: numeric };
    known = new Intl.DateTimeFormat("en-US", { ...parts, hourCycle: "h23", timeZone: zone });
    formats.set(zone, known);
  }
  return known;
}

export function civil(ms: number, zone: string): Civil {
  const parts = format(zone).formatToParts(ms);
  const part = (type: string) => Number(parts.find((part) => part.type === type)?.value);
  const [year, month, day] = [part("year"), part("month"), part("day")];
  return { year, month, day, hour: part("hour"), minute: part("minute"), second: part("second") };
}

/** Days since 1970 by the zone's calendar: for counting days between two moments. */
export function dayNumber(ms: number, zone: string): number {
  const { year, month, day } = civil(ms, zone);
  return Date.UTC(year, month - 1, day) / DAY;
}

/** How far the zone's clocks are ahead of UTC, ms. */
function offset(ms: number, zone: string): number {
  const { year, month, day, hour, minute, second } = civil(ms, zone);
  return Date.UTC(year, month - 1, day, hour, minute, second) - Math.floor(ms / 1000) * 1000;
}

/** The first moment of a day in the zone; days are counted as by `dayNumber`. */
export function dayBegins(day: number, zone: string): number {
  // Where clocks are changed at midnight, only one of these is in that day, or the first one is its beginning.
  const [before, after] = [day - 1, day + 1].map((near) => day * DAY - offset(near * DAY, zone)) as [number, number];
  const first = Math.min(before, after);
  return dayNumber(first, zone) === day ? first : Math.max(before, after);
}

const two = (value: number): string => String(value).padStart(2, "0");

export const clock = (time: Civil): string => `${two(time.hour)}:${two(time.minute)}`;
export const clockWithSeconds = (time: Civil): string => `${clock(time)}:${two(time.second)}`;

/** `2026-11-01 00:00:12`; empty for 0. */
export function civilText(ms: number, zone: string): string {
  if (!ms) return "";
  const time = civil(ms, zone);
  return `${time.year}-${two(time.month)}-${two(time.day)} ${clockWithSeconds(time)}`;
}

/** When the zone's clocks show `2026-11-01T08:30`: the first time, if they do so twice; undefined if they never do. */
export function momentOf(text: string, zone: string): number | undefined {
  const shown = Date.parse(`${text}Z`);
  if (Number.isNaN(shown)) return undefined;
  return [shown - DAY, shown + DAY].map((near) => shown - offset(near, zone)).find((ms) => ms + offset(ms, zone) === shown);
}
