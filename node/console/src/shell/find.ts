// What the search finds: pages and nodes at once, lines and meters by whatever is known of them, households by name or account.
import { api } from "../api/client";
import type { Meter } from "../api/generated/admin_pb";
import type { Household } from "../api/generated/billing_pb";
import { status } from "../api/status";
import { at } from "../browser/places";
import { number } from "../format/number";
import { said, words } from "../language/words";
import { PAGES } from "../pages";
import { placeText, placesAround } from "../parts/placeNames";

export interface Hit {
  name: string;
  what: string;
  href: string;
}

/** Of each kind. */
const MOST = 5;
/** The narrowest ones around a meter. */
const PLACES = 3;
const DATABASE_MS = 1_000;

const w = words({
  page: ["Page", "页面", "Seite"],
  node: ["Node", "节点", "Knoten"],
  line: (meters: number) => [`Line, ${number(meters)} meters`, `线路，${number(meters)} 块热表`, `Linie, ${number(meters)} Zähler`],
  meter: (line: string) => [`Meter on ${line}`, `热表，线路 ${line}`, `Zähler an ${line}`],
});

function near(text: string): Hit[] {
  const has = (name: string) => name.toLowerCase().includes(text.toLowerCase());
  const pages = PAGES.filter((page) => [...page.title, ...(page.about ?? [])].some(has));
  const nodes = text ? (status.value?.nodes ?? []).filter((node) => has(node.name)) : [];
  return [
    ...pages.map((page) => ({ name: said(page.title), what: w.page, href: page.path })),
    ...nodes.map((node) => ({ name: node.name, what: w.node, href: `${at.nodes()}#${node.name}` })),
  ];
}

/** Where it is, so that people know it among others: "on S07-2 · Garden · Building 12 · Flat 301". */
const about = ({ spec, labels }: Meter): string => [w.meter(spec?.line ?? ""), placeText(labels, PLACES)].filter(Boolean).join(" · ");

function home({ place, path, tenancies }: Household): Hit {
  const { name, account } = tenancies.at(-1) ?? {};
  return { name: name || account || path, what: placeText(place, PLACES), href: at.plant(placesAround(place).at(-1)?.selector) };
}

/** They are in the database, which may be slow or away. */
const households = (search: string, signal: AbortSignal): Promise<Household[]> =>
  api.billing.listHouseholds({ search, limit: MOST }, { signal, timeoutMs: DATABASE_MS }).then((reply) => reply.households, () => []);

export async function find(text: string, signal: AbortSignal): Promise<Hit[]> {
  if (!text) return near("").slice(0, 2 * MOST);
  // A search that cannot be answered finds only what this browser knows; the page says why.
  const lines = api.lines.list({ search: text, limit: MOST }, { signal }).then((reply) => reply.lines, () => []);
  const meters = api.meters.list({ search: text, limit: MOST }, { signal }).then((reply) => reply.meters, () => []);
  const homes = (await meters).length > 0 ? [] : await households(text, signal);
  return [
    ...(await meters).map((meter) => ({
      name: meter.spec?.name ?? "",
      what: about(meter),
      href: at.meter(meter.spec?.name ?? ""),
    })),
    ...(await lines).map(({ spec, meters }) => ({
      name: spec?.name ?? "",
      what: w.line(meters),
      href: at.line(spec?.name ?? ""),
    })),
    ...near(text).slice(0, MOST),
    ...homes.map(home),
  ];
}
