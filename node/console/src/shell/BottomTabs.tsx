// What a phone has in place of the tabs at the top.
import { useState } from "preact/hooks";
import { at } from "../browser/places";
import { said, words } from "../language/words";
import { isMarked, type Page, TABS } from "../pages";
import { Dialog } from "../parts/Dialog";
import { MenuItems } from "./Menu";
import { SilentMeters } from "./Top";

const w = words({
  more: ["More", "更多"],
  pages: ["Pages", "页面"],
});
const FIRST = 5;

export function BottomTabs({ page }: { page?: Page }) {
  const [isOpen, setOpen] = useState(false);
  const isFurther = !TABS.slice(0, FIRST).some((tab) => isMarked(tab, page));
  return (
    <>
      <nav class="bottom" aria-label={w.pages}>
        {TABS.slice(0, FIRST).map((tab) => (
          <a key={tab.path} href={tab.path} aria-current={isMarked(tab, page) ? "page" : undefined}>
            {said(tab.title)}
            {tab.path === at.missing() && <SilentMeters />}
          </a>
        ))}
        <button aria-haspopup="menu" data-current={isFurther} onClick={() => setOpen(true)}>
          {w.more}
        </button>
      </nav>
      {isOpen && (
        <Dialog label={w.more} onClose={() => setOpen(false)}>
          <div class="menu more" role="menu" onClick={() => setOpen(false)}>
            {TABS.slice(FIRST).map((tab) => (
              <a key={tab.path} role="menuitem" href={tab.path}>
                {said(tab.title)}
              </a>
            ))}
            <hr />
            <MenuItems />
          </div>
        </Dialog>
      )}
    </>
  );
}
