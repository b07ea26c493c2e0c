// What the search finds: places, meters, accounts and lines by whatever is known of them, and pages and nodes by name.
import { api } from "../api/client";
import type { Line, Meter, Place } from "../api/generated/admin_pb";
import type { Account } from "../api/generated/delivery_pb";
import { status } from "../api/status";
import { at } from "../browser/places";
import { number } from "../format/number";
import { said, words } from "../language/words";
import { PAGES } from "../pages";
import { levelName, placeName, placeText, placesAround } from "../parts/placeNames";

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
  account: (account: string) => [`Account ${account}`, `户号 ${account}`, `Konto ${account}`],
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

function place({ selector, labels }: Place): Hit {
  const { label = "", value = "" } = placesAround(labels).at(-1) ?? {};
  const around = placeText({ ...labels, [label]: "" }, PLACES);
  return { name: placeName(label, value), what: around || levelName(label), href: at.plant(selector) };
}

function account({ account, name, homes }: Account): Hit {
  const home = homes.at(-1)?.split(" / ").slice(-PLACES).join(" · ");
  return { name: name || account, what: [w.account(account), home].filter(Boolean).join(" · "), href: at.account(account) };
}

const meter = (meter: Meter): Hit => ({ name: meter.spec?.name ?? "", what: about(meter), href: at.meter(meter.spec?.name ?? "") });
const line = ({ spec, meters }: Line): Hit => ({ name: spec?.name ?? "", what: w.line(meters), href: at.line(spec?.name ?? "") });

export async function find(search: string, signal: AbortSignal): Promise<Hit[]> {
  if (!search) return near("").slice(0, 2 * MOST);
  const asked = { search, limit: MOST };
  const found = await Promise.allSettled([
    api.meters.listPlaces({ search }, { signal }).then(({ places }) => places.slice(0, MOST).map(place)),
    api.meters.list(asked, { signal }).then(({ meters }) => meters.map(meter)),
    // They are in the database, which may be slow or away.
    api.delivery.listAccounts(asked, { signal, timeoutMs: DATABASE_MS }).then(({ accounts }) => accounts.map(account)),
    api.lines.list(asked, { signal }).then(({ lines }) => lines.map(line)),
  ]);
  // A search that cannot be answered finds only what this browser knows; the page says why.
  const hits = [...found.flatMap((one) => (one.status === "fulfilled" ? one.value : [])), ...near(search).slice(0, MOST)];
  const isExact = ({ name }: Hit) => Number(name.toLowerCase() === search.toLowerCase());
  return hits.sort((a, b) => isExact(b) - isExact(a));
}
