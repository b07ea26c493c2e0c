// Every text exists in English, Chinese and German, side by side. A text that lacks one of them does not compile.
//
//   const w = words({
//     title: ["Nodes", "节点", "Knoten"],
//     alive: (n: number) => [`${n} alive`, `${n} 个在线`, `${n} in Betrieb`],
//   });
//   <h1>{w.title}</h1>   <p>{w.alive(3)}</p>
import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { keep, kept } from "../browser/kept";

/** Each with its own name, in the order of the texts. */
export const LANGUAGES = [
  ["en", "English"],
  ["zh", "中文"],
  ["de", "Deutsch"],
] as const;

export type Language = (typeof LANGUAGES)[number][0];
export type Translated<T> = readonly [english: T, chinese: T, german: T];

type Written = Translated<ComponentChildren> | ((...about: never[]) => Translated<ComponentChildren>);
type Wide<T> = T extends string ? string : T;
type Said<W> = W extends (...about: infer About) => Translated<infer T>
  ? (...about: About) => Wide<T>
  : W extends Translated<infer T>
    ? Wide<T>
    : never;

const known = (tag?: string | null): Language | undefined => LANGUAGES.find(([code]) => code === tag?.split("-")[0])?.[0];

/** Whatever shows words is drawn again when it changes. */
export const language = signal<Language>(known(kept("lang")) ?? known(navigator.language) ?? "en");

export function speak(chosen: Language): void {
  keep("lang", chosen);
  language.value = chosen;
}

/** The one that is spoken. */
export function said<T>([en, zh, de]: Translated<T>): T {
  return { en, zh, de }[language.value];
}

/** For `<html lang>` and `Intl`. */
export const locale = (): string => said(["en", "zh-CN", "de"]);

export function words<const W extends Record<string, Written>>(all: W): { readonly [Name in keyof W]: Said<W[Name]> } {
  const spoken = {};
  for (const [name, written] of Object.entries<Written>(all)) {
    const get = () =>
      typeof written === "function" ? (...about: never[]) => said(written(...about)) : said(written);
    Object.defineProperty(spoken, name, { get, enumerable: true });
  }
  return spoken as { readonly [Name in keyof W]: Said<W[Name]> };
}
