// What a counter moved by, hour by hour; days come validated from the cluster. Where an hour's end was not read, its sum stands
// for all hours up to the next known end, and is not spread over them.
export interface Point {
  at: number;
  value: number;
}

export interface Used {
  from: number;
  to: number;
  amount: number;
  /** One step, or the part of one that has passed. */
  isOne: boolean;
  /** Of a day: measured, manual, estimated or held. */
  status?: string;
}

/** A reading so much later than a step's end still stands for it, as a part of a step. */
const NEAR = 0.25;

/** `begins` are the beginnings of the steps, one more than there are steps. */
export function used(counter: readonly Point[], begins: readonly number[]): Used[] {
  const stepMs = (begins[1] ?? 0) - (begins[0] ?? 0);
  const ends: { step: number; point: Point }[] = [];
  begins.forEach((begin, step) => {
    const point = counter.find(({ at }) => at >= begin && at < begin + NEAR * stepMs);
    if (point) ends.push({ step, point });
  });
  const last = counter.at(-1);
  const lastEnd = ends.at(-1);
  // The step that is not over, up to the newest reading.
  if (last && lastEnd && last.at > lastEnd.point.at) ends.push({ step: lastEnd.step + 1, point: last });
  return ends.slice(1).map(({ step, point }, index) => {
    const before = ends[index]!;
    const isOne = step === before.step + 1 && point.at - before.point.at < (1 + NEAR) * stepMs;
    return { from: before.point.at, to: point.at, amount: point.value - before.point.value, isOne };
  });
}
