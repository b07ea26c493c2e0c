// What is seldom needed, folded at the end of a page or a panel.
import type { ComponentChildren } from "preact";
import { said } from "../language/words";

export function Tools({ class: look, children }: { class: string; children: ComponentChildren }) {
  return (
    <details class={`folded tools ${look}`}>
      <summary>{said(["Tools", "工具", "Werkzeuge"])}</summary>
      {children}
    </details>
  );
}
