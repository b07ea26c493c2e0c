// The two levels of the navigation: the areas of work, and the pages of one.
import { status } from "../api/status";
import { at } from "../browser/places";
import { number } from "../format/number";
import { said, words } from "../language/words";
import { AREAS, areaOf, isMarked, type Page } from "../pages";

const w = words({ pagesOf: (area: string) => [`Pages of ${area}`, `${area}的页面`] });

export function AreaLinks({ page }: { page?: Page }) {
  return (
    <>
      {AREAS.map((area) => (
        <a key={area.pages[0].path} href={area.pages[0].path} aria-current={area === areaOf(page) ? "true" : undefined}>
          {said(area.title)}
          <SilentMeters among={area.pages} />
        </a>
      ))}
    </>
  );
}

export function PageTabs({ page }: { page?: Page }) {
  const area = areaOf(page);
  return area ? (
    <nav class="pages" aria-label={w.pagesOf(said(area.title))}>
      {area.pages.map((tab) => (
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
