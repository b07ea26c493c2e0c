import { at } from "../browser/places";
import { words } from "../language/words";
import { Blank } from "../parts/Blank";

const w = words({
  title: ["Page not found", "没有这个页面", "Seite nicht gefunden"],
  text: [
    "The address may be mistyped, or from another version.",
    "地址可能来自其他版本，或输入有误。",
    "Die Adresse ist vielleicht vertippt oder stammt aus einer anderen Version.",
  ],
  today: ["Go to Today", "前往今日", "Zur Seite „Heute“"],
});

export function NoPage() {
  const next = (
    <a class="btn main" href={at.today()}>
      {w.today}
    </a>
  );
  return (
    <Blank title={w.title} next={next}>
      {w.text}
    </Blank>
  );
}
