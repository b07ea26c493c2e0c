// A dialog is open as long as it is drawn. Esc closes it, and so does a click beside it until something is typed.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

interface Props {
  label: string;
  class?: string;
  onClose: () => void;
  children: ComponentChildren;
}

export function Dialog({ label, class: look, onClose, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const hasInput = useRef(false);
  useLayoutEffect(() => {
    dialog.current?.showModal();
    dialog.current?.querySelector<HTMLElement>("[data-first]")?.focus();
  }, []);
  return (
    <dialog
      ref={dialog}
      class={look}
      aria-label={label}
      onClose={onClose}
      onInput={(event) => (hasInput.current ||= (event.target as Element).closest("form.dlg") !== null)}
      onClick={(event) => event.target === event.currentTarget && !hasInput.current && event.currentTarget.close()}
    >
      {children}
    </dialog>
  );
}
