// A form saves only if its object is still as it was when the form opened:
//     const unchanged = useIfMatch(tariff?.etag);
//     api.billing.setTariff(tariff, unchanged(reason))
import { useState } from "preact/hooks";
import { because } from "./client";

/** The tag of an object that does not exist. */
export const ABSENT = "none";

/** The options of a call that is refused unless its object has `etag`. A node of release 0.5.0 gives an empty one. */
export function ifMatch(etag: string, reason = ""): { headers: Headers } {
  const headers = new Headers(because(reason)?.headers);
  if (etag) headers.set("hearth-if-match", etag);
  return { headers };
}

/** Keeps the tag that the object had when the form opened, whatever the page has loaded since. Without a tag, the object is new. */
export function useIfMatch(etag: string = ABSENT): (reason: string) => { headers: Headers } {
  const [opened] = useState(etag);
  return (reason) => ifMatch(opened, reason);
}
