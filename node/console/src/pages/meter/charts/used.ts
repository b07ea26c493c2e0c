export type Step = "hour" | "day" | "month";

/** What was used in an hour, a day or a month, as the cluster has validated it. */
export interface Used {
  from: number;
  to: number;
  amount: number;
  /** One step, or the part of one that has passed. Otherwise several hours whose ends were not read. */
  isOne: boolean;
  /** measured, manual, estimated or held */
  status?: string;
}
