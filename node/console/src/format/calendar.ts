// Days, months and moments as each language writes them. All take what the API has: 2026-12-21, 2026-12, 2026-12-21T05:17.
//
//             day           month           day of every year
//   English   21 Dec 2026   December 2026   21 Dec
//   Chinese   2026-12-21    2026-12         12-21
//   German    21.12.2026    Dezember 2026   21.12.
import { said } from "../language/words";

export const ENGLISH_MONTHS = "January February March April May June July August September October November December".split(" ");
export const GERMAN_MONTHS = "Januar Februar März April Mai Juni Juli August September Oktober November Dezember".split(" ");

/** No line breaks within a day. */
const SPACE = "\u00a0";

/** Of 11-15. */
export function yearlyText(written: string): string {
  const [month = "", day = ""] = written.split("-");
  const name = ENGLISH_MONTHS[Number(month) - 1]?.slice(0, 3);
  return name ? said([`${Number(day)}${SPACE}${name}`, written, `${day}.${month}.`]) : written;
}

export function dayText(written: string): string {
  const [, year, yearly] = /^(\d{4})-(\d\d-\d\d)$/.exec(written) ?? [];
  if (!yearly) return written || "–";
  return said([`${yearlyText(yearly)}${SPACE}${year}`, written, `${yearlyText(yearly)}${year}`]);
}

export function monthText(written: string): string {
  const [, year, month] = /^(\d{4})-(0[1-9]|1[0-2])$/.exec(written) ?? [];
  const index = Number(month) - 1;
  return year ? said([`${ENGLISH_MONTHS[index]} ${year}`, written, `${GERMAN_MONTHS[index]} ${year}`]) : written;
}

/** A day and what a clock showed on it: `21 Dec 2026 05:17`. */
export const momentText = (written: string): string => written.replace(/^(\d{4}-\d\d-\d\d)[T ]?/, (_, day: string) => `${dayText(day)} `).trim();
