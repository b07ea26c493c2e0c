// The frame around every page, and the page that the address names.
import { useEffect } from "preact/hooks";
import { isPlantKnown } from "../api/plant";
import { begin, me, unknown } from "../api/session";
import { isStale, status } from "../api/status";
import { path } from "../browser/address";
import { locale, said } from "../language/words";
import { type Page, pageAt } from "../pages";
import { Login } from "../pages/login/Login";
import { Trouble } from "../parts/Blank";
import { BottomTabs } from "./BottomTabs";
import { Keys } from "./Keys";
import { NoLeader } from "./NoLeader";
import { NoPage } from "./NoPage";
import { StaleNote } from "./StaleNote";
import { PageTabs } from "./Tabs";
import { Top } from "./Top";

export function Console() {
  const isLogin = path() === "/login";
  const found = pageAt(path());
  const title = [found?.name && (found.page.titleOf?.(found.name) ?? found.name), found && said(found.page.title), "hearth"].filter(Boolean).join(" · ");
  const state = isStale.value ? "stale" : status.value?.leader === 0 ? "error" : "ready";
  const lang = locale();
  useEffect(() => {
    document.title = title;
    document.documentElement.lang = lang;
    document.documentElement.dataset.state = state;
    document.body.classList.toggle("login", isLogin);
  }, [title, lang, state, isLogin]);
  if (isLogin) return <Login />;
  if (!me.value) return <Unknown />;
  return (
    <>
      <Top page={found?.page} />
      <PageTabs page={found?.page} />
      <main>
        <StaleNote />
        {found ? <Shown page={found.page} name={found.name} /> : <NoPage />}
      </main>
      <BottomTabs page={found?.page} />
      <Keys />
    </>
  );
}

/** Who is logged in is known after one question: until then there is nothing to say. */
function Unknown() {
  return <main>{unknown.value && <Trouble failure={unknown.value} again={begin} />}</main>;
}

/** Without a leader nobody can say what is true now. */
function Shown({ page: { View }, name }: { page: Page; name?: string }) {
  if (status.value?.leader === 0) return <NoLeader status={status.value} />;
  return isPlantKnown.value ? <View name={name} /> : null;
}
