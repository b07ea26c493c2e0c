// Which of the places within one call asks for.
import { asked } from "../../browser/address";

/** The cluster gives no more at once. */
export const PAGE = 1_000;
/** The homes of many buildings are added up from the days of their meters, for up to two years. */
const PAGE_OF_HOMES = 200;

export const askedOffset = (): number => Number(/^\d{1,7}$/.exec(asked("offset", ""))?.[0] ?? 0);

export function pageSize(selector: string): number {
  const names = selector.split(",").map((term) => term.split("=")[0]?.trim());
  return names.includes("unit") && !names.includes("building") ? PAGE_OF_HOMES : PAGE;
}
