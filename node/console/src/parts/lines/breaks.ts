// Where a line of readings is broken, because none came for long.

/** So many usual distances without a reading are a gap. */
const BROKEN = 2.5;

/** The usual distance is that of so many readings on either side: a schedule may change. */
const AROUND = 3;

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;

/** Whether a gap follows each of these rising moments but the last. */
export function breaks(moments: readonly number[]): boolean[] {
  const distances = moments.slice(1).map((moment, index) => moment - moments[index]!);
  return distances.map((distance, index) => {
    const before = distances.slice(Math.max(0, index - AROUND), index);
    const after = distances.slice(index + 1, index + 1 + AROUND);
    return distances.length > 1 && distance > BROKEN * Math.max(median(before), median(after));
  });
}
