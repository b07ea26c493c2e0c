import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { Act } from "../../parts/Act";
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
      <input ref={input} type="file" accept=".csv,.txt,.tsv,.xlsx,.xlsm,.xlsb,.xls,.ods" hidden onChange={chosen} />
      <Act call={KINDS[what].call} look={look} onClick={() => input.current?.click()}>
        {children}
      </Act>
    </>
  );
}
