import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { Act } from "../../parts/Act";
import { TABLE_FILES } from "../../parts/tableFiles";
import { openFile } from "./draft";
import { KINDS, type What } from "./kinds";

export function ChooseFile({ what, look, children }: { what: What; look?: "main"; children: ComponentChildren }) {
  const input = useRef<HTMLInputElement>(null);
  const chosen = (event: Event & { currentTarget: HTMLInputElement }) => {
    const file = event.currentTarget.files?.[0];
    // The same file can be chosen again after it was changed.
    event.currentTarget.value = "";
    if (file) void openFile(file, what);
  };
  return (
    <>
      <input ref={input} type="file" accept={TABLE_FILES} hidden onChange={chosen} />
      <Act call={KINDS[what].call} look={look} onClick={() => input.current?.click()}>
        {children}
      </Act>
    </>
  );
}
