// Something to type elsewhere, with a button that copies it.
import { useState } from "preact/hooks";
import { words } from "../language/words";

const w = words({
  copy: ["Copy", "复制", "Kopieren"],
  copied: ["Copied", "已复制", "Kopiert"],
});

export function Copied({ text }: { text: string }) {
  const [isCopied, setCopied] = useState(false);
  const copy = () => void navigator.clipboard.writeText(text).then(() => setCopied(true));
  return (
    <div class="code" tabIndex={0}>
      <code>{text}</code>
      <button type="button" class="btn" onClick={copy} aria-live="polite">
        {isCopied ? w.copied : w.copy}
      </button>
    </div>
  );
}
