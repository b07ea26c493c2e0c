// What a phone has in place of the tabs at the top.
import { useState } from "preact/hooks";
import { words } from "../language/words";
import type { Page } from "../pages";
import { Dialog } from "../parts/Dialog";
import { MenuItems } from "./Menu";
import { GroupLinks } from "./Tabs";

const w = words({
  more: ["More", "更多", "Mehr"],
  pages: ["Pages", "页面", "Seiten"],
});

export function BottomTabs({ page }: { page?: Page }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <nav class="bottom" aria-label={w.pages}>
        <GroupLinks page={page} />
        <button aria-haspopup="menu" onClick={() => setOpen(true)}>
          {w.more}
        </button>
      </nav>
      {isOpen && (
        <Dialog label={w.more} onClose={() => setOpen(false)}>
          <div class="menu more" role="menu" onClick={() => setOpen(false)}>
            <MenuItems />
          </div>
        </Dialog>
      )}
    </>
  );
}
