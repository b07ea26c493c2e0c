// Who uses this browser. The token is in a cookie that no script can read.
import { signal } from "@preact/signals";
import { go } from "../browser/address";
import { at } from "../browser/places";
import { api } from "./client";
import { type Failure, failure, isOutdated } from "./failure";
import type { User } from "./generated/admin_pb";

/** undefined: not known yet, or nobody. */
export const me = signal<User | undefined>(undefined);

/** Counts the saves that were refused as outdated. The page then asks again for all that it shows. */
export const outdatedSaves = signal(0);

/** Why it is not known, where it is not for want of a login. */
export const unknown = signal<Failure | undefined>(undefined);

export async function whoAmI(): Promise<void> {
  me.value = await api.access.whoAmI({});
  unknown.value = undefined;
}

/** What a node tells everybody. */
interface Ways {
  logged_in: boolean;
  /** Whether people can log in with an account of their company; the page for that is /session/openid. */
  openid: boolean;
}

async function ways(): Promise<Ways | undefined> {
  const answer = await fetch("/session").catch(() => undefined);
  return answer?.ok ? ((await answer.json()) as Ways) : undefined;
}

/** The code of the link of `hearth up`, until a password is chosen with it. */
export const linkCode = signal<string | undefined>(undefined);

const LOGIN_LINK = /^#(hearth-link_.*)$/;
/** The user and the password of the demo, which last as long as it runs: https://node:7400/#demo:secret. */
const DEMO_LINK = /^#([^:]+):(.+)$/;

/** The groups of `pattern` in what stands behind # in the address. Browsers do not send that. */
function takeFromAddress(pattern: RegExp): string[] | undefined {
  const found = pattern.exec(location.hash)?.slice(1).map(decodeURIComponent);
  // They must not stay in the address or in its history.
  if (found) history.replaceState(null, "", location.pathname + location.search);
  return found;
}

/** Asks twice if need be: a browser that has just started may cancel a request, and the link is gone from the address. */
async function logInByLink(user: string, password: string): Promise<void> {
  const attempt = () => logIn(user, password).catch((): LoginEnd => "away");
  if ((await attempt()) === "away") await attempt();
}

/** A link that is opened in the console's own tab does not load the page again. */
export function followLoginLinks(): void {
  addEventListener("hashchange", () => LOGIN_LINK.test(location.hash) && void begin());
}

export async function begin(): Promise<void> {
  [linkCode.value] = takeFromAddress(LOGIN_LINK) ?? [];
  if (linkCode.value) return endOfLogin();
  const [user, password] = takeFromAddress(DEMO_LINK) ?? [];
  const isLoggedIn = (await ways())?.logged_in;
  if (user && password && !isLoggedIn) await logInByLink(user, password);
  if (me.value) return;
  // A call without a login would be refused, and every refusal is recorded.
  if (isLoggedIn === false) return endOfLogin();
  await whoAmI().catch((error: unknown) => {
    const found = noted(error);
    unknown.value = found.kind === "login" ? undefined : found;
  });
}

/** Anything that fails because the login has ended leads to the login page, and from there back. */
export function endOfLogin(): void {
  me.value = undefined;
  if (location.pathname === "/login") return;
  const here = location.pathname + location.search;
  go(at.login(here === "/" ? undefined : here), true);
}

export type LoginEnd = "in" | "wrong" | "wait" | "away";

/** undefined: the node does not answer. */
async function openSession(login: object): Promise<Response | undefined> {
  const headers = { "content-type": "application/json" };
  const answer = await fetch("/session", { method: "POST", headers, body: JSON.stringify(login) }).catch(() => undefined);
  if (answer?.ok) await whoAmI();
  return answer;
}

const endOf = (answer?: Response): LoginEnd =>
  answer?.ok ? "in" : answer?.status === 401 ? "wrong" : answer?.status === 429 ? "wait" : "away";

export async function logIn(user: string, password: string): Promise<LoginEnd> {
  return endOf(await openSession({ user, password }));
}

/** Sets the password of the link's user, and logs in. A number is the fewest characters of a password, if this one was refused. */
export async function choosePassword(password: string): Promise<LoginEnd | number> {
  const answer = await openSession({ link: linkCode.value, password });
  if (answer?.ok) linkCode.value = undefined;
  const least = answer?.headers.get("hearth-password-length");
  return least ? Number(least) : endOf(answer);
}

export async function takesCompanyAccounts(): Promise<boolean> {
  return (await ways())?.openid === true;
}

export async function logOut(): Promise<void> {
  await fetch("/session", { method: "DELETE" }).catch(() => undefined);
  me.value = undefined;
  go(at.login());
}

/** Gives `error` its name, and ends the session where that is the reason. */
export function noted(error: unknown): Failure {
  const found = failure(error);
  if (found.kind === "login") endOfLogin();
  if (isOutdated(found)) outdatedSaves.value += 1;
  return found;
}
