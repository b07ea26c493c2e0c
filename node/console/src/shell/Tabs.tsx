// The two levels of the navigation: the groups of pages, and the pages of one.
import { status } from "../api/status";
import { at } from "../browser/places";
import { number } from "../format/number";
import { said, words } from "../language/words";
import { GROUPS, groupOf, isMarked, type Page } from "../pages";

const w = words({ pagesOf: (group: string) => [`Pages of ${group}`, `${group}的页面`, `Seiten von ${group}`] });

export function GroupLinks({ page }: { page?: Page }) {
  return (
    <>
      {GROUPS.map((group) => (
        <a key={group.pages[0].path} href={group.pages[0].path} aria-current={group === groupOf(page) ? "true" : undefined}>
          {said(group.title)}
          <SilentMeters among={group.pages} />
        </a>
      ))}
    </>
  );
}

export function PageTabs({ page }: { page?: Page }) {
  const group = groupOf(page);
  return group ? (
    <nav class="pages" aria-label={w.pagesOf(said(group.title))}>
      {group.pages.map((tab) => (
        <a key={tab.path} href={tab.path} aria-current={isMarked(tab, page) ? "page" : undefined}>
          {said(tab.title)}
          <SilentMeters among={[tab]} />
        </a>
      ))}
    </nav>
  ) : null;
}

/** How many meters are silent now, if the page that lists them is `among` these. */
function SilentMeters({ among }: { among: readonly Page[] }) {
  const silent = status.value?.reading?.silent ?? 0;
  return silent > 0 && among.some(({ path }) => path === at.missing()) ? <b class="n">{number(silent)}</b> : null;
}
