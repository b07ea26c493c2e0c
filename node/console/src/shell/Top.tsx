import { at } from "../browser/places";
import type { Page } from "../pages";
import { AsOf } from "./AsOf";
import { Logo } from "./Logo";
import { Menu } from "./Menu";
import { SearchButton } from "./Search";
import { GroupLinks } from "./Tabs";

export function Top({ page }: { page?: Page }) {
  return (
    <header class="top">
      <a class="mark" href={at.today()} aria-label="hearth">
        <Logo />
        hearth
      </a>
      <nav class="tabs" aria-label="hearth">
        <GroupLinks page={page} />
      </nav>
      <span class="grow" />
      <AsOf />
      <SearchButton />
      <Menu />
    </header>
  );
}
