// Which readings of a meter are listed, and as what.
import type { BillReading, MeterExplanation } from "../../../api/generated/billing_pb";

/** used, manual, ignored, voided or replaced */
export const kindOf = ({ verdict, source }: BillReading): string => (verdict === "used" && source === "manual" ? "manual" : verdict);

/** A correction has the time of the reading that it replaces, and both ends of an exchange have one time. */
export const readingKey = ({ at, source, value, edit }: BillReading): string => `${at} ${source} ${value} ${edit}`;

/**
 * The readings that the rows rest on, with their telegrams, and those of the curve that are not simply used or that `isWanted`.
 * By time, and as they are judged now.
 */
export function listed(meter: MeterExplanation, isWanted: (reading: BillReading) => boolean): BillReading[] {
  const found = new Map(meter.rows.flatMap((row) => row.readings).map((reading) => [readingKey(reading), reading]));
  for (const reading of meter.curve) {
    const kept = found.get(readingKey(reading));
    if (kept) found.set(readingKey(reading), { ...kept, verdict: reading.verdict });
    else if (kindOf(reading) !== "used" || isWanted(reading)) found.set(readingKey(reading), reading);
  }
  return [...found.values()].sort((a, b) => a.at - b.at);
}
