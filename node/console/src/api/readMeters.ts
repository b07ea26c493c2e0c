// How many meters the status knows to be read, polled or not.
import type { StatusReply } from "./generated/admin_pb";
import { me } from "./session";

/** Those whose last slot was read; undefined for a user with an area, for whom the cluster counts only the silent ones. */
export function readMeters({ reading }: StatusReply): number | undefined {
  return me.value?.area ? undefined : (reading?.counts?.read ?? 0) + (reading?.pushingRead ?? 0);
}
