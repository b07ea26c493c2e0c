// Asks before a page is left on which something was typed and not saved.
import { useEffect } from "preact/hooks";
import { words } from "../language/words";

const w = words({
  question: [
    "What you have entered here is not saved. Leave the page, and lose it?",
    "此处输入的内容尚未保存。要离开此页并放弃这些内容吗？",
    "Ihre Eingaben sind nicht gespeichert. Die Seite verlassen und sie verwerfen?",
  ],
});

let hasUnsaved = false;

/** Whether nothing would be lost, or the user agrees to lose it. */
export const mayLeave = (): boolean => !hasUnsaved || confirm(w.question);

const holdBack = (event: Event) => event.preventDefault();

/** Guards the page for as long as `isUnsaved` holds: against links, the back button, a reload and closing. */
export function useUnsaved(isUnsaved: boolean): void {
  useEffect(() => {
    if (!isUnsaved) return undefined;
    hasUnsaved = true;
    addEventListener("beforeunload", holdBack);
    return () => {
      hasUnsaved = false;
      removeEventListener("beforeunload", holdBack);
    };
  }, [isUnsaved]);
}
