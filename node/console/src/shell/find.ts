// What the search finds: homes, places, meters and lines by whatever is known of them, and pages and nodes by name.
import { api } from "../api/client";
import type { Line, Meter, Place } from "../api/generated/admin_pb";
import type { FoundHome } from "../api/generated/homes_pb";
import { status } from "../api/status";
import { at } from "../browser/places";
import { dayText } from "../format/calendar";
import { number } from "../format/number";
import { hasText } from "../format/spelling";
import { said, words } from "../language/words";
import { PAGES } from "../pages";
import { levelName, placeName, placeText, placesAround } from "../parts/placeNames";

export interface Hit {
  name: string;
  what: string;
  href: string;
}

export interface Found {
  hits: Hit[];
  /** What they leave out. */
  note?: string;
}

/** Of each kind but homes. */
const MOST = 5;
/** The narrowest ones around a meter. */
const PLACES = 3;
const HOMES = 10;
/** Residents are in the database, which may be slow or away. The other hits wait so long for them. */
const DATABASE_MS = 1_000;

const w = words({
  page: ["Page", "页面", "Seite"],
  account: (account: string) => [`Account ${account}`, `户号 ${account}`, `Konto ${account}`],
  statement: (number: string) => [`Statement ${number}`, `账单 ${number}`, `Abrechnung ${number}`],
  left: (day: string) => [`moved out on ${day}`, `已于 ${day} 迁出`, `ausgezogen am ${day}`],
  moreHomes: ["More homes match. Add the street or the flat.", "还有更多匹配的住户，请补充小区或户号。", "Weitere Wohnungen passen. Ergänzen Sie Straße oder Wohnung."],
  noResidents: ["Residents cannot be searched now: the database does not answer.", "数据库无应答，暂时无法搜索住户。", "Nutzer lassen sich gerade nicht suchen: Die Datenbank antwortet nicht."],
  searching: ["Looking for residents…", "正在搜索住户…", "Nutzer werden gesucht…"],
  node: ["Node", "节点", "Knoten"],
  line: (meters: number) => [`Line, ${number(meters)} meters`, `线路，${number(meters)} 块热表`, `Linie, ${number(meters)} Zähler`],
  meter: (line: string) => [`Meter on ${line}`, `热表，线路 ${line}`, `Zähler an ${line}`],
});

function near(text: string): Hit[] {
  const has = (name: string) => hasText(name, text);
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

function home({ place, selector, account, name, leftOn, statement }: FoundHome): Hit {
  const where = placeText(place, PLACES);
  const details = [name && where, account && w.account(account), statement && w.statement(statement), leftOn && w.left(dayText(leftOn))];
  return { name: name || where, what: details.filter(Boolean).join(" · ") || levelName("household"), href: at.home(selector) };
}

const meter = (meter: Meter): Hit => ({ name: meter.spec?.name ?? "", what: about(meter), href: at.meter(meter.spec?.name ?? "") });
const line = ({ spec, meters }: Line): Hit => ({ name: spec?.name ?? "", what: w.line(meters), href: at.line(spec?.name ?? "") });

async function homes(search: string, signal: AbortSignal): Promise<Found> {
  const reply = await api.homes.findHomes({ search, limit: HOMES }, { signal }).catch(() => undefined);
  if (!reply || reply.databaseError) return { hits: reply?.homes.map(home) ?? [], note: w.noResidents };
  return { hits: reply.homes.map(home), note: reply.hasMore ? w.moreHomes : undefined };
}

/** Calls `take` with what is found. If the homes are late, it is called without them first. */
export async function find(search: string, signal: AbortSignal, take: (found: Found) => void): Promise<void> {
  if (!search) return take({ hits: near("").slice(0, 2 * MOST) });
  const asked = { search, limit: MOST };
  // A search that cannot be answered finds only what this browser knows; the page says why.
  const none = (): Hit[] => [];
  const awaited = homes(search, signal);
  const [places, meters, lines] = await Promise.all([
    api.meters.listPlaces({ search }, { signal }).then(({ places }) => places.slice(0, MOST).map(place), none),
    api.meters.list(asked, { signal }).then(({ meters }) => meters.map(meter), none),
    api.lines.list(asked, { signal }).then(({ lines }) => lines.map(line), none),
  ]);
  const isExact = ({ name }: Hit) => Number(name.toLowerCase() === search.toLowerCase());
  const takeWith = (found: Found) => {
    const otherPlaces = places.filter(({ href }) => found.hits.every((home) => home.href !== href));
    const hits = [...otherPlaces, ...found.hits, ...meters, ...lines, ...near(search).slice(0, MOST)];
    take({ ...found, hits: hits.sort((a, b) => isExact(b) - isExact(a)) });
  };
  const impatience = setTimeout(() => takeWith({ hits: [], note: w.searching }), DATABASE_MS);
  const found = await awaited;
  clearTimeout(impatience);
  takeWith(found);
}
