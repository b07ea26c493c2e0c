// The status of the cluster, which the shell and Today follow. It comes at least every 2 s; when it stays away, the console says so.
import { computed, effect, signal } from "@preact/signals";
import { setClock, tick } from "../format/clock";
import type { Answer } from "./answer";
import { api } from "./client";
import type { Failure } from "./failure";
import type { StatusReply } from "./generated/admin_pb";
import { me, noted } from "./session";

/** Without a word for so long, what is shown is called old. */
const STALE_AFTER_MS = 5_000;
/** From a lost connection to the next attempt; twice as long after each failure. */
const RETRY_MS = 1_000;
const RETRY_MAX_MS = 8_000;

/** The newest; undefined before the first. */
export const status = signal<StatusReply | undefined>(undefined);
/** When this browser tries again; 0: it is connected, or trying. */
export const nextTry = signal(0);

const heardAt = signal(Date.now());

/** How long nothing has come, ms. */
export const silentMs = computed(() => tick.value - heardAt.value);
export const isStale = computed(() => silentMs.value > STALE_AFTER_MS);

/** Why there is no first status. */
const failure = signal<Failure | undefined>(undefined);

let wake = () => {};
export const tryNow = (): void => wake();

/** For pages that show the status: <Answered of={theStatus()} ..> */
export const theStatus = (): Answer<StatusReply> => ({
  value: status.value,
  failure: failure.value,
  again: tryNow,
});

async function listen(stop: AbortSignal): Promise<void> {
  for await (const next of api.cluster.watchStatus({}, { signal: stop })) {
    setClock(next.at);
    heardAt.value = tick.value = Date.now();
    status.value = next;
    failure.value = undefined;
  }
}

async function follow(stop: AbortSignal): Promise<void> {
  let pause = RETRY_MS;
  while (!stop.aborted) {
    const began = Date.now();
    // The stream ends without an error when its node stops.
    await listen(stop).catch((error: unknown) => (failure.value = noted(error)));
    if (stop.aborted) return;
    pause = Date.now() - began > RETRY_MAX_MS ? RETRY_MS : Math.min(2 * pause, RETRY_MAX_MS);
    nextTry.value = Date.now() + pause;
    await new Promise<void>((resolve) => {
      wake = resolve;
      setTimeout(resolve, pause);
    });
    nextTry.value = 0;
  }
}

/** Listens as long as somebody is logged in. */
export function followStatus(): void {
  setInterval(() => (tick.value = Date.now()), 1_000);
  const isLoggedIn = computed(() => me.value !== undefined);
  effect(() => {
    if (!isLoggedIn.value) {
      status.value = undefined;
      return;
    }
    heardAt.value = Date.now();
    const stop = new AbortController();
    void follow(stop.signal);
    return () => stop.abort();
  });
}

export const nodeName = (id: number): string => status.value?.nodes.find((node) => node.id === id)?.name ?? `#${id}`;
