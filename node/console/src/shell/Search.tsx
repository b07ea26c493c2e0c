import { useEffect, useState } from "preact/hooks";
import { go } from "../browser/address";
import { words } from "../language/words";
import { Dialog } from "../parts/Dialog";
import { type Found, find } from "./find";
import { areKeysShown, isSearching } from "../browser/overlays";

const w = words({
  search: ["Search", "搜索", "Suchen"],
  short: ["Name, place, meter", "姓名、位置、热表", "Name, Ort, Zähler"],
  long: [
    "Name, street, flat, account, statement, serial number, line, page…",
    "姓名、小区、楼号、户号、账单号、表号、线路、页面…",
    "Name, Straße, Wohnung, Konto, Abrechnung, Seriennummer, Linie, Seite…",
  ],
  nothing: [
    "No matches. Part of a name or number is enough.",
    "没有匹配项。输入名称或表号的一部分即可。",
    "Keine Treffer. Ein Teil des Namens oder der Nummer genügt.",
  ],
  choose: ["choose", "选择", "wählen"],
  open: ["open", "打开", "öffnen"],
  keys: ["shortcuts", "全部快捷键", "Tastenkürzel"],
});

/** From the last key to the question. */
const TYPING_MS = 150;

export function SearchButton() {
  return (
    <>
      <button class="find" aria-label={`${w.search}: ${w.short}`} onClick={() => (isSearching.value = true)}>
        <svg width="18" height="18" viewBox="0 0 18 18" fill="none" stroke="currentColor" stroke-width="1.6" aria-hidden="true">
          <circle cx="8" cy="8" r="5.5" />
          <path d="m12 12 4 4" />
        </svg>
        <span>{w.short}</span>
        <kbd aria-hidden="true">/</kbd>
      </button>
      {isSearching.value && <Search />}
    </>
  );
}

function Search() {
  const [text, setText] = useState("");
  const [{ hits, note }, setFound] = useState<Found>({ hits: [] });
  const [chosen, setChosen] = useState(0);
  const close = () => (isSearching.value = false);
  useEffect(() => {
    const stop = new AbortController();
    const take = (found: Found) => {
      if (stop.signal.aborted) return;
      setFound(found);
      setChosen(0);
    };
    const timer = setTimeout(() => void find(text.trim(), stop.signal, take), TYPING_MS);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [text]);
  useEffect(() => void document.getElementById(`hit-${chosen}`)?.scrollIntoView({ block: "nearest" }), [chosen]);
  const press = (event: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const hit = event.key === "Enter" && hits[chosen];
    // As long as nothing is typed, it is no part of a name.
    const isHelp = event.key === "?" && !text;
    if (isHelp) {
      close();
      areKeysShown.value = true;
    }
    if (step) setChosen(Math.max(0, Math.min(hits.length - 1, chosen + step)));
    if (hit) {
      close();
      go(hit.href);
    }
    if (step || hit || isHelp) event.preventDefault();
  };
  return (
    <Dialog label={w.search} class="search" onClose={close}>
      <input
        data-first
        role="combobox"
        aria-expanded="true"
        aria-controls="hits"
        aria-activedescendant={hits.length ? `hit-${chosen}` : undefined}
        aria-label={w.search}
        placeholder={w.long}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={press}
      />
      <div class="hits" id="hits" role="listbox" aria-label={w.search} onClick={close}>
        {hits.map((hit, index) => (
          <a key={hit.href} id={`hit-${index}`} role="option" href={hit.href} aria-selected={index === chosen}>
            <span class="med">{hit.name}</span>
            <small>{hit.what}</small>
          </a>
        ))}
      </div>
      {text.trim() && (note || !hits.length) && <p class="hits h">{note ?? w.nothing}</p>}
      <p class="search-keys">
        <span>
          <kbd>↑</kbd> <kbd>↓</kbd> {w.choose}
        </span>
        <span>
          <kbd>Enter</kbd> {w.open}
        </span>
        <span>
          <kbd>?</kbd> {w.keys}
        </span>
      </p>
    </Dialog>
  );
}
