// The two levels of the navigation: the groups of pages, and the pages of one.
import { useEffect, useRef } from "preact/hooks";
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
  const row = useRef<HTMLElement>(null);
  // On a phone the row scrolls sideways.
  useEffect(() => {
    const shown = row.current?.querySelector<HTMLElement>("[aria-current]");
    if (shown) row.current?.scrollTo({ left: shown.offsetLeft - shown.offsetWidth });
  }, [page]);
  return group ? (
    <nav class="pages" ref={row} aria-label={w.pagesOf(said(group.title))}>
      {group.pages.flatMap((tab) =>
        (tab.sections?.() ?? [{ title: said(tab.title), href: tab.path, isShown: true }]).map(({ title, href, isShown }) => (
          <a key={href} href={href} aria-current={isShown && isMarked(tab, page) ? "page" : undefined}>
            {title}
            <SilentMeters among={[tab]} />
          </a>
        )),
      )}
    </nav>
  ) : null;
}

/** How many meters are silent now, if the page that lists them is `among` these. */
function SilentMeters({ among }: { among: readonly Page[] }) {
  const silent = status.value?.reading?.allSilent ?? 0;
  return silent > 0 && among.some(({ path }) => path === at.missing()) ? <b class="n">{number(silent)}</b> : null;
}
