import { useEffect, useRef, useState } from "preact/hooks";
import { logOut, me } from "../api/session";
import { paint, theme } from "../browser/theme";
import { language, LANGUAGES, speak, words } from "../language/words";

const w = words({
  light: ["Light", "浅色", "Hell"],
  dark: ["Dark", "深色", "Dunkel"],
  logOut: ["Log out", "退出", "Abmelden"],
});

/** Also what a phone shows under "More". */
export function MenuItems() {
  const isDark = theme.value === "dark";
  return (
    <>
      {LANGUAGES.filter(([code]) => code !== language.value).map(([code, name]) => (
        <button key={code} role="menuitem" lang={code} onClick={() => speak(code)}>
          {name}
        </button>
      ))}
      <button role="menuitem" onClick={() => paint(isDark ? "light" : "dark")}>
        {isDark ? w.light : w.dark}
      </button>
      <hr />
      <button role="menuitem" onClick={() => void logOut()}>
        {w.logOut}
      </button>
    </>
  );
}

export function Menu() {
  const [isOpen, setOpen] = useState(false);
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (!isOpen) return;
    box.current?.querySelector<HTMLElement>("[role=menuitem]")?.focus();
    const close = (event: Event) => box.current?.contains(event.target as Node) || setOpen(false);
    addEventListener("pointerdown", close);
    return () => removeEventListener("pointerdown", close);
  }, [isOpen]);
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === "Escape") {
      setOpen(false);
      box.current?.querySelector("button")?.focus();
    }
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!step || !isOpen) return;
    const items = [...(box.current?.querySelectorAll<HTMLElement>("[role=menuitem]") ?? [])];
    const next = items.indexOf(document.activeElement as HTMLElement) + step;
    items[(next + items.length) % items.length]?.focus();
    event.preventDefault();
  };
  const onFocusOut = (event: FocusEvent) => {
    if (event.relatedTarget && !box.current?.contains(event.relatedTarget as Node)) setOpen(false);
  };
  return (
    <div class="who" ref={box} onKeyDown={onKeyDown} onFocusOut={onFocusOut}>
      <button aria-haspopup="menu" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {me.value?.name} ▾
      </button>
      {isOpen && (
        <div class="menu" role="menu">
          <MenuItems />
        </div>
      )}
    </div>
  );
}
