// The keys that work on every page.
import { useEffect } from "preact/hooks";
import { go } from "../browser/address";
import { said, words } from "../language/words";
import { PAGES } from "../pages";
import { Dialog } from "../parts/Dialog";
import { areKeysShown, isSearching } from "../browser/overlays";

const w = words({
  title: ["Keyboard shortcuts", "快捷键", "Tastenkürzel"],
  search: ["Search", "搜索", "Suchen"],
  move: ["Move in a list", "在列表中移动", "In einer Liste bewegen"],
  open: ["Open", "打开", "Öffnen"],
  close: ["Close", "关闭", "Schließen"],
});

const KEYED = PAGES.filter((page) => page.key);

export function Keys() {
  useEffect(() => {
    let last = "";
    const press = (event: KeyboardEvent) => {
      const isElsewhere = (event.target as Element).closest("input, select, textarea, dialog");
      if (isElsewhere || event.ctrlKey || event.metaKey || event.altKey) return;
      const page = last === "g" && KEYED.find((page) => page.key === event.key);
      last = event.key;
      if (page) go(page.path);
      else if (event.key === "/") isSearching.value = true;
      else if (event.key === "?") areKeysShown.value = true;
      else return;
      last = "";
      event.preventDefault();
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, []);
  if (!areKeysShown.value) return null;
  const keys = [
    ["/", w.search],
    ...KEYED.map((page) => [`g ${page.key}`, said(page.title)]),
    ["↑ ↓", w.move],
    ["Enter", w.open],
    ["Esc", w.close],
  ];
  return (
    <Dialog label={w.title} onClose={() => (areKeysShown.value = false)}>
      <div class="dlg">
        <h2 class="h2">{w.title}</h2>
        <dl class="kv">
          {keys.map(([key, what]) => (
            <>
              <dt key={key}>
                <kbd>{key}</kbd>
              </dt>
              <dd>{what}</dd>
            </>
          ))}
        </dl>
      </div>
    </Dialog>
  );
}
